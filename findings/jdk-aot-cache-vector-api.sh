#!/usr/bin/env bash
# OpenJDK 25.0.2 (conda-forge), the AOT cache (JEP 483) together with the Vector API (JEP 508).
#
# Expected: the cache holds linked classes if training and production use the same module options,
# as it does for --add-modules=java.sql.
# Behaviour: with an incubator module, even an unused one, the JVM creates the cache and exits with
# 0, but the cache has no linked classes. A production run accepts it without a warning, even with
# -XX:AOTMode=on, which is meant to fail if the cache is unusable.
# Output seen: "java.sql: Using AOT-linked classes: true"
#              "jdk.incubator.vector: Using AOT-linked classes: false"
#
# Needs micromamba.
set -euo pipefail

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
micromamba create -q -y -p "$work/jdk" -c conda-forge openjdk=25.0.2 >install.log 2>&1 ||
  { cat install.log; exit 1; }
bin=$work/jdk/bin

echo 'public class Main { public static void main(String[] args) {} }' >Main.java
"$bin/javac" Main.java
"$bin/jar" cf main.jar Main.class

linked() {
  local options=(-XX:+UseSerialGC --add-modules="$1" -cp main.jar)
  "$bin/java" "${options[@]}" -XX:AOTCacheOutput="$1.aot" Main >training.log 2>&1
  "$bin/java" "${options[@]}" -XX:AOTCache="$1.aot" -XX:AOTMode=on -Xlog:aot Main >run.log 2>&1
  echo "$1: $(grep -o 'Using AOT-linked classes: [a-z]*' run.log)"
}

"$bin/java" --version | sed -n 1p
linked java.sql | tee seen
linked jdk.incubator.vector | tee -a seen
diff - seen <<'SEEN'
java.sql: Using AOT-linked classes: true
jdk.incubator.vector: Using AOT-linked classes: false
SEEN
