name: kind
description: Installs the dependencies, and starts a cluster for the end-to-end tests.
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v7
      with: { node-version: 26, package-manager-cache: false }
    # the pods share the runner's limits, and its AppArmor profile for mysqld: https://kind.sigs.k8s.io/docs/user/known-issues/
    - shell: bash
      run: |
        sudo sysctl fs.inotify.max_user_watches=524288 fs.inotify.max_user_instances=512
        sudo apparmor_parser --remove /etc/apparmor.d/usr.sbin.mysqld || true
        npm ci
    # a runner promises 14 GB of disk, and each node keeps its own copy of each image
    - if: runner.environment == 'github-hosted'
      shell: bash
      run: sudo rm -rf /usr/local/lib/android /usr/share/dotnet /usr/local/.ghcup
    # up to 0.32, kindnet enforces NetworkPolicies within 100m of CPU, which stalls connections
    - uses: helm/kind-action@v1.15.2
      with: { version: v0.33.0, cluster_name: kind, config: .ci/kind.yaml }
