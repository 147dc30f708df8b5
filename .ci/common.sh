# shellcheck shell=bash
# Shared by .ci/run and .ci/long: installs packages, and prints the test counts when the script exits.
set -euo pipefail

cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.."

started=$SECONDS
passed=0
failed=0
# Set at the end of the script. After a signal, the exit status can still be 0.
is_complete=false

say() { echo "== $* (after $((SECONDS - started)) s)"; }

# Installs Debian packages, if apt-get is available and this is root.
install_packages() {
  (($#)) || return 0
  if ! command -v apt-get >/dev/null || [[ $(id -u) != 0 ]]; then
    echo "not installed, and apt-get cannot be used: $*"
    return 0
  fi
  say "installing $*"
  apt-get -qq update >/dev/null || true
  DEBIAN_FRONTEND=noninteractive nice -n 19 apt-get -qq install -y --no-install-recommends "$@" >/dev/null
}

# Prints the directory of an environment of clientchecks/conda.py, which it installs first.
install_conda() { PYTHONPATH=.ci python3 -c "from clientchecks import conda; print(conda.install('$1'))"; }

# Debian's Maven and Node.js are too old, so this may change PATH.
install_for_build() {
  local missing=() directory
  command -v python3 >/dev/null || missing+=(python3)
  # Optional for `mvn verify`, whose coder tests cover every coder that is installed.
  ldconfig -p 2>/dev/null | grep 'libisal\.so\.2' >/dev/null || missing+=(libisal2)
  install_packages "${missing[@]}"
  if [[ $(./cyxcloud --maven) != mvn ]]; then
    directory=$(./mvnw -B --version | sed -n 's/^Maven home: //p')
    PATH=$directory/bin:$PATH
  fi
  if ! node -e 'process.exit(parseInt(process.versions.node) < 26 ? 1 : 0)' 2>/dev/null; then
    directory=$(install_conda node)
    PATH=$directory/bin:$PATH
  fi
}

install_for_tests() {
  local missing=()
  # for the node behind NAT
  command -v ip >/dev/null || missing+=(iproute2)
  command -v iptables >/dev/null || missing+=(iptables)
  # for the fault harness
  command -v mkfs.ext4 >/dev/null || missing+=(e2fsprogs)
  command -v mkfs.xfs >/dev/null || missing+=(xfsprogs)
  command -v mkfs.btrfs >/dev/null || missing+=(btrfs-progs)
  command -v bindfs >/dev/null || missing+=(bindfs)
  { command -v cc && pkgconf --exists fuse3; } &>/dev/null || missing+=(gcc libc6-dev pkgconf libfuse3-dev)
  [[ -z "${CYX_LONG:-}" ]] || missing+=(libfaketime libeatmydata1)
  # for the permissions of downloads
  command -v setfacl >/dev/null || missing+=(acl)
  # for the projection
  compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null || missing+=(postgresql)
  # for the alert rules
  command -v promtool >/dev/null || missing+=(prometheus)
  # for the analysts' credentials
  command -v kcat >/dev/null || missing+=(kcat)
  if [[ -n "${CYX_LONG:-}" ]]; then # for the image and the unit
    command -v runc >/dev/null || missing+=(runc)
    command -v skopeo >/dev/null || missing+=(skopeo)
    command -v tini-static >/dev/null || missing+=(tini)
    [[ -x /lib/systemd/systemd ]] || missing+=(systemd)
  fi
  # the S3 clients
  command -v curl >/dev/null || missing+=(curl)
  command -v aws >/dev/null || missing+=(awscli)
  command -v s3cmd >/dev/null || missing+=(s3cmd)
  command -v rclone >/dev/null || missing+=(rclone)
  command -v restic >/dev/null || missing+=(restic)
  command -v s3fs >/dev/null || missing+=(s3fs)
  command -v chromium >/dev/null || missing+=(chromium)
  python3 -c 'import boto3' 2>/dev/null || missing+=(python3-boto3)
  if [[ -n "${CYX_LONG:-}" ]]; then # for the clients over TLS and behind a proxy
    command -v openssl >/dev/null || missing+=(openssl)
    [[ -x /usr/sbin/nginx ]] || missing+=(nginx)
  fi
  install_packages "${missing[@]}"
  # A failure here must not hide the results of the fault suites. The client suite reports it again.
  nice -n 19 .ci/clients --install || true
}

# Lists surefire's and failsafe's reports of this run.
reports() {
  find . -path '*/target/*-reports/*' -newer "$stamp" -regextype egrep -regex '.*(Test|IT)(-faults)?\.txt'
}

print_slowest() {
  say "slowest test classes"
  reports | xargs -r -d '\n' sed -nE \
    's/^Tests run:.*Time elapsed: ([0-9]+)[.0-9]* s.* in io\.cyxcloud\.(.*)/\1 s\t\2/p' |
    sort -rn | sed -n 1,10p
}

# Adds up the test counts of the reports.
count_tests() {
  local report line tests bad skipped
  while IFS= read -r report; do
    line=$(grep -m1 '^Tests run:' "$report" || true)
    [[ -n "$line" ]] || continue
    read -r tests bad skipped < <(sed -E \
      's/^Tests run: ([0-9]+), Failures: ([0-9]+), Errors: ([0-9]+), Skipped: ([0-9]+).*/\1 \2+\3 \4/' \
      <<<"$line")
    bad=$((bad))
    failed=$((failed + bad))
    passed=$((passed + tests - bad - skipped))
  done < <(reports)
}

# Runs the fault suites on the classes of the previous build. The arguments are for Maven.
run_faults() {
  say "fault suites"
  # The suffix keeps the earlier report of a class that also has other tests.
  mvn -B verify -Pfaults,prebuilt -Dsurefire.reportNameSuffix=faults "$@" </dev/null
}

run_clients() {
  say "S3 clients against ./cyxcloud server"
  local log more bad status=0
  log=$(mktemp)
  .ci/clients 2>&1 | tee "$log" || status=$?
  read -r more bad < <(sed -nE 's/^clients: ([0-9]+) passed, ([0-9]+) failed.*/\1 \2/p' "$log") || true
  passed=$((passed + ${more:-0}))
  failed=$((failed + ${bad:-0}))
  rm -f "$log"
  return "$status"
}

# Tells the launcher that the distribution is up to date.
mark_built() { touch infra/dist/target/dist/built; }

finish() {
  local code=$?
  jobs -p | xargs -r kill 2>/dev/null || true
  count_tests
  print_slowest || true
  rm -f "$stamp"
  if ((code == 0)) && ! $is_complete; then
    echo "interrupted" >&2
    code=1
  elif ((code == 0 && passed == 0)); then
    echo "no test ran" >&2
    code=1
  fi
  if ((code != 0 && failed == 0)); then
    failed=1
  fi
  say "done"
  echo "$passed passed, $failed failed"
  exit "$code"
}

stamp=$(mktemp)
trap finish EXIT
