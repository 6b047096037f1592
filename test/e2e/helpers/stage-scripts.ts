/**
 * Returns functions of bash for `bin/production` and `bin/development`, in a folder that is no project of `init`.
 * Each is a recorded stage on the current cluster, whose synthesis copies `dist`. They call the function `cli`.
 */
export function stageScripts(production: string, development = production): string {
  return `in_stage() {
    local project=$PWD/.stage-$1 server
    server=$(command "\${KUBECTL:-kubectl}" config view --minify --output='jsonpath={.clusters[0].cluster.server}')
    if [ ! -d "$project" ]; then
      mkdir "$project"
      printf '{"%s": {"namespace": "%s", "servers": ["%s"]}}' "$1" "$2" "$server" |
        tee "$project/stage-targets.json" > "$project/stage-targets.local.json"
      echo '{"scripts": {"synth": "cp -R ../dist $CDK8S_OUTDIR/$STAGE"}}' > "$project/package.json"
    fi
    cli --project "$project" --stage "$1" "\${@:3}"
  }
  bin/production() { in_stage production ${production} "$@"; }
  bin/development() { in_stage development ${development} "$@"; }
`;
}
