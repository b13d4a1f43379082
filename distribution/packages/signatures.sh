# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# Signatures with the user's gpg key, and checksums.

signer=()

choose_key() {
    if [ -n "$key" ]; then
        need gpg
        gpg --list-secret-keys -- "$key" > /dev/null 2>&1 || fail "gpg has no secret key '$key'"
        signer=(gpg --local-user "$key")
    elif [ -n "$(gpg --list-secret-keys 2> /dev/null)" ]; then
        signer=(gpg)
    else
        echo "gpg has no secret key, so nothing is signed" >&2
    fi
}

sign() { # FILE
    rm -f "$1.asc"
    [ ${#signer[@]} = 0 ] || "${signer[@]}" --quiet --armor --detach-sign "$1"
}

write_checksums() {
    (cd "$out" && sha256sum -- mortise* > SHA256SUMS)
    sign "$out/SHA256SUMS"
}
