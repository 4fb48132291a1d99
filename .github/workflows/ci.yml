name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * *'

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  groups:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: list
        shell: bash
        env:
          LEFT_OUT: ${{ github.event_name == 'schedule' && 'release' || 'nightly|release' }}
        run: |
          names=$(bash .ci/run --list | grep -vxE "$LEFT_OUT" | jq --raw-input --null-input --compact-output '[inputs]')
          echo "names=$names" >>"$GITHUB_OUTPUT"

  ci:
    name: ${{ matrix.group }}
    needs: groups
    strategy:
      fail-fast: false
      matrix:
        group: ${{ fromJSON(needs.groups.outputs.names) }}
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ github.event_name == 'schedule' && 300 || 90 }}
    # The tests compare with Debian's etcd. They also mount disks and start containers, for which they need root.
    container:
      image: debian:12
      options: --privileged --init --cgroupns=host --shm-size=2g
    steps:
      - name: Install what .ci/install expects
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends binutils bzip2 ca-certificates curl git tzdata
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          # The previous release is built from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - uses: actions/setup-python@v6
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - uses: actions/cache@v4
        with:
          path: |
            ~/.m2/repository
            ~/.cache/metastore
          # One cache for all groups, because a cache for each would exceed GitHub's quota.
          key: build-${{ hashFiles('pom.xml', 'tests/compatibility/releases.txt') }}
          restore-keys: build-
      # A container does not get the files of the loop devices that the kernel adds after its start.
      - if: matrix.group == 'faults' || matrix.group == 'loads' || matrix.group == 'nightly'
        run: for n in $(seq 0 31); do [ -e "/dev/loop$n" ] || mknod "/dev/loop$n" b 7 "$n"; done
      # The job of the group essential is the plain run. Each night the random tests get a new seed.
      - run: >-
          bash .ci/run ${{ matrix.group != 'essential' && matrix.group || '' }}
          ${{ github.event_name == 'schedule' && '--nightly' || '' }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-reports-${{ matrix.group }}
          path: |
            target/ci
            target/verify.log
            target/planted-bugs
            */target/*-reports
            */*/target/*-reports
            metastore-raft/target/explorer

  # Each architecture builds and tests its own packages, because the build runs the server to record its start cache.
  release:
    name: release, ${{ matrix.arch }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - {arch: amd64, os: ubuntu-24.04}
          - {arch: arm64, os: ubuntu-24.04-arm}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    container:
      image: debian:12
      options: --privileged --init --cgroupns=host --shm-size=2g
    steps:
      - name: Install what .ci/install expects
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends binutils bzip2 ca-certificates curl git
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: bash .ci/install packages
      - run: packaging/release
      # The group packages does this for x86-64.
      - if: matrix.arch == 'arm64'
        run: bash .ci/release-files "$PWD/target/release"
      - uses: actions/upload-artifact@v4
        with:
          name: release-${{ matrix.arch }}
          path: target/release
          retention-days: 1

  joined-release:
    needs: release
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v4
        with:
          pattern: release-*
          path: target
      - run: packaging/join-releases target/release-amd64 target/release-arm64 target/release
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: target/release
          retention-days: 7

  # The README's two commands on macOS.
  readme:
    runs-on: macos-15
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - run: ./mvnw verify
      - run: bash .ci/first-key bin/metastore
        if: ${{ !cancelled() }}

  windows:
    runs-on: windows-2025
    timeout-minutes: 45
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - run: .\mvnw.cmd --batch-mode -DskipTests install
        shell: cmd
      - name: Build the embedding example, and run its test
        run: .\mvnw.cmd --batch-mode --file examples\embedding\pom.xml package
        shell: cmd
      - name: Create a store, and open it again
        working-directory: examples/embedding
        run: |
          java -cp 'target/classes;target/lib/*' example.Hello | grep '^hello'
          java -cp 'target/classes;target/lib/*' example.Hello | grep '^hello'
      - run: bash .ci/first-key java @conf/jvm.options -p metastore-app/target/metastore-*/lib -m io.metastore.app serve
