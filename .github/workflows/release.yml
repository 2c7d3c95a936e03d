# Builds the files of a release for each tag, and keeps them as an artifact. It publishes nothing.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    container:
      # The oldest system on which the archive and the wheel must run.
      image: debian:12
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates
      - uses: actions/checkout@v4
      - run: ./run release
      - run: ./run release arm64
      - uses: actions/upload-artifact@v4
        # A failure of the cross-build must not discard the other files.
        if: ${{ !cancelled() }}
        with:
          name: glasslog-${{ github.ref_name }}
          path: build/dist*
