# Start this by hand while a release commit is the head of main. CONTRIBUTING.md lists its settings.
name: Publish
on: workflow_dispatch
permissions:
  contents: read
concurrency: publish
env:
  IMAGE: ${{ vars.IMAGE_REPOSITORY }}
jobs:
  check:
    runs-on: ubuntu-24.04
    outputs:
      version: ${{ steps.check.outputs.version }}
    steps:
      - uses: actions/checkout@v5
      - id: check
        run: |
          : "${IMAGE:?set the repository variable IMAGE_REPOSITORY to REGISTRY/OWNER/NAME}"
          version=$(sed -n 's:^  <version>\(.*\)</version>:\1:p' pom.xml)
          if [[ "$GITHUB_REF $(git log -1 --format=%s)" != "refs/heads/main Release $version" ]]; then
            echo "::error::This is not a release commit on main. Run infra/dist/deploy/release VERSION"
            exit 1
          fi
          echo "version=$version" >>"$GITHUB_OUTPUT"
  test:
    needs: check
    uses: ./.github/workflows/test.yml
  build:
    needs: test
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/setup
      - run: .github/in-debian infra/dist/deploy/release
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.runner }}
          path: release/cyxcloud-*
  publish:
    needs: [check, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
    env:
      VERSION: ${{ needs.check.outputs.version }}
    steps:
      - uses: actions/download-artifact@v5
        with: {merge-multiple: true}
      - name: Push the image
        env:
          REGISTRY_USER: ${{ secrets.REGISTRY_USER }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
        run: |
          docker login --username "$REGISTRY_USER" --password-stdin "${IMAGE%%/*}" <<<"$REGISTRY_PASSWORD"
          for arch in x86_64 aarch64; do
            skopeo copy "oci-archive:cyxcloud-$VERSION-image-$arch.tar:$VERSION" "docker://$IMAGE:$VERSION-$arch"
          done
          docker buildx imagetools create --tag "$IMAGE:$VERSION" "$IMAGE:$VERSION"-{x86_64,aarch64}
      - name: Draft the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          sha256sum cyxcloud-* >SHA256SUMS
          gh release create "v$VERSION" --repo "$GITHUB_REPOSITORY" --target "$GITHUB_SHA" --draft \
            --title "CyxCloud $VERSION" --notes "See CHANGELOG.md." cyxcloud-* SHA256SUMS
