# Publishes a tag such as v0.2.0. docs/reference/releases.md lists the secrets. The job that builds has no credentials.
name: Release
on:
  push:
    tags: ['v[0-9]+.[0-9]+.[0-9]+']
permissions: {}
env:
  PUBLIB: publib@0.2.1061
jobs:
  build:
    runs-on: ubuntu-24.04
    permissions: { contents: read }
    steps:
      - uses: actions/checkout@v7
        with: { fetch-depth: 0, persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: 26, package-manager-cache: false }
      - name: Check that package.json and CHANGELOG.md have the version of the tag
        run: |
          test "v$(node -p 'require("./package.json").version')" = "$GITHUB_REF_NAME"
          grep -F "## [${GITHUB_REF_NAME#v}] - 20" CHANGELOG.md
      - uses: actions/setup-python@v7
        with: { python-version: '3.15' }
      - uses: actions/setup-go@v7
        with: { go-version: '1.27', cache: false }
      - uses: actions/setup-java@v6
        with: { distribution: temurin, java-version: 25 }
      - uses: mamba-org/setup-micromamba@v3
      - run: sudo apt-get update && sudo apt-get install -y pgbackrest
      - run: .ci/run --no-cluster --release
      - run: npm run test:outdated
      - run: test/consumers/registries
      - run: npx jsii-pacmak --target java go
      - name: Collect the files of the release
        run: |
          mkdir packages/files
          cp packages/js/*.tgz packages/python/* build/sbom.cdx.json build/THIRD-PARTY-LICENSES.txt packages/files
          find packages/java -name '*.jar' -exec cp {} packages/files \;
          tar -czf packages/files/cdk8s-patterns-go.tar.gz -C packages/go .
      - uses: actions/upload-artifact@v7
        with: { name: packages, path: packages }
      - run: SITE_BASE="/${GITHUB_REPOSITORY#*/}/" npm --prefix docs/site run build
      - uses: actions/upload-pages-artifact@v5
        with: { path: docs/site/.vitepress/dist }

  public-images:
    uses: ./.github/workflows/public-images.yml
    permissions: { contents: read }

  attest:
    needs: [build, public-images]
    runs-on: ubuntu-24.04
    permissions: { contents: write, id-token: write, attestations: write }
    steps:
      - uses: actions/download-artifact@v8
        with: { name: packages }
      - uses: actions/attest@v4
        with: { subject-path: files/* }
      - uses: actions/attest@v4
        with: { subject-path: files/cdk8s*, sbom-path: files/sbom.cdx.json }
      - run: gh release create "$GITHUB_REF_NAME" files/* --repo "$GITHUB_REPOSITORY" --verify-tag --generate-notes
        env:
          GH_TOKEN: ${{ github.token }}

  npm:
    needs: attest
    runs-on: ubuntu-24.04
    environment: release
    permissions: { id-token: write }
    steps:
      - uses: actions/setup-node@v7
        with: { node-version: 26, registry-url: 'https://registry.npmjs.org' }
      - uses: actions/download-artifact@v8
        with: { name: packages }
      # the first version is published by hand: npm takes a trusted publisher only for a package that exists
      - run: |
          test -n "$(npm view "cdk8s-patterns@${GITHUB_REF_NAME#v}" version)" ||
            npm publish ./js/*.tgz --provenance --access public

  pypi:
    needs: npm
    runs-on: ubuntu-24.04
    environment: release
    permissions: { id-token: write }
    steps:
      - uses: actions/download-artifact@v8
        with: { name: packages }
      - uses: pypa/gh-action-pypi-publish@release/v1
        with: { packages-dir: python, attestations: true }

  maven:
    needs: npm
    runs-on: ubuntu-24.04
    environment: release
    steps:
      - uses: actions/download-artifact@v8
        with: { name: packages, path: dist }
      - run: npx --yes --package "$PUBLIB" publib-maven
        env:
          MAVEN_SERVER_ID: central-ossrh
          MAVEN_USERNAME: ${{ secrets.MAVEN_USERNAME }}
          MAVEN_PASSWORD: ${{ secrets.MAVEN_PASSWORD }}
          MAVEN_GPG_PRIVATE_KEY: ${{ secrets.MAVEN_GPG_PRIVATE_KEY }}
          MAVEN_GPG_PRIVATE_KEY_PASSPHRASE: ${{ secrets.MAVEN_GPG_PRIVATE_KEY_PASSPHRASE }}

  go:
    needs: npm
    runs-on: ubuntu-24.04
    environment: release
    steps:
      - uses: actions/download-artifact@v8
        with: { name: packages, path: dist }
      - run: npx --yes --package "$PUBLIB" publib-golang
        env:
          GITHUB_TOKEN: ${{ secrets.GO_REPOSITORY_TOKEN }}
          GIT_USER_NAME: github-actions[bot]
          GIT_USER_EMAIL: 41898282+github-actions[bot]@users.noreply.github.com

  site:
    needs: [npm, pypi, maven, go]
    runs-on: ubuntu-24.04
    environment: github-pages
    permissions: { pages: write, id-token: write }
    steps:
      - uses: actions/deploy-pages@v5
