# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# The Kubernetes operator: its image, on the base and run time of the broker's, and the file that installs it.

operator=$work/operator

# Without the broker's health check.
stage_operator_base() {
    stage_base
    jq 'del(.config.Healthcheck)' "$images/base/config.json" > "$operator/config.json"
    tar -cf "$operator/base.tar" -C "$images/base" manifest.json layer.tar -C "$operator" config.json
}

stage_operator_program() {
    local built=$root/operator/target to=$operator/program/opt/mortise
    [ -f "$built/mortise-operator-$version.jar" ] || fail "the operator is not built: use ./mortise package"
    install -D -m 644 -t "$to/lib" "$built/mortise-operator-$version.jar" "$built"/libraries/*.jar
    install -D -t "$to/bin" "$here/image/mortise-operator"
    install -m 644 -t "$to" "$root/LICENSE" "$root/NOTICE"
    install -D -m 644 -t "$to/licenses" "$built/classes/META-INF/THIRD-PARTY.txt"
}

write_operator_objects() {
    local file
    for file in "$root"/operator/src/main/kubernetes/*.yaml; do
        echo ---
        sed "s/@VERSION@/$version/" "$file"
    done > "$out/mortise-operator-$version.yaml"
}

build_operator() {
    mkdir -p "$operator/runtime/opt/mortise"
    stage_operator_program
    stage_operator_base
    install_runtime "$operator/runtime/opt/mortise/runtime"
    run_jib "mortise-operator:$version" "mortise-operator-$version-image-$(uname -m).tar" -Poperator
    write_operator_objects
}
