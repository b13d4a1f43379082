# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# The folder that the tar, the Debian package and the images hold: the distribution, a Java run time and an AOT cache.

home=$work/home/mortise-$version

# What a JRE has, and jcmd: plugins and Kafka Connect's connectors that users add may need any of it.
modules=java.se,jdk.charsets,jdk.crypto.cryptoki,jdk.crypto.ec,jdk.dynalink,jdk.httpserver,jdk.jcmd,jdk.jdwp.agent,jdk.jfr
modules+=,jdk.localedata,jdk.management,jdk.management.agent,jdk.management.jfr,jdk.naming.dns,jdk.naming.rmi,jdk.net
modules+=,jdk.nio.mapmode,jdk.sctp,jdk.security.auth,jdk.security.jgss,jdk.unsupported,jdk.xml.dom,jdk.zipfs

# Without what a broker that ran in the built folder has left there.
copy_distribution() { # TO
    local built=$root/distribution/target/mortise-$version
    [ -x "$built/bin/mortise" ] || fail "$built is not built: use ./mortise package"
    mkdir -p "$1"
    tar -C "$built" --exclude=./data --exclude=./conf --exclude=./lib/cache -cf - . | tar -C "$1" --no-same-owner -xf -
    cp -R "$root/distribution/src/main/conf" "$1/conf"
    install_manual "$1"
    chmod -R u=rwX,go=rX "$1"
}

can_link() {
    [ -d "$jdk/jmods" ] || [[ $("$jdk/bin/jlink" -J-XX:TieredStopAtLevel=1 --help) == *"run-time image enabled"* ]]
}

# For a JDK without jmods, such as conda-forge's: all of its modules, but not its development tools.
copy_runtime() {
    echo "The JDK in $jdk cannot link a smaller run time, so the packages get a copy of it. Build releases with Temurin." >&2
    mkdir -p "$work/runtime/bin"
    cp -RL "$jdk"/{conf,legal,lib,release} "$work/runtime/"
    cp "$jdk"/bin/{java,jcmd,keytool} "$work/runtime/bin/"
    rm -f "$work"/runtime/lib/{src.zip,ct.sym,security/system-cacerts}
}

# Made once for all packages of a run, in $work/runtime.
link_runtime() {
    [ ! -d "$work/runtime" ] || return 0
    if can_link; then
        quietly "$jdk/bin/jlink" -J-XX:+UseSerialGC -J-XX:TieredStopAtLevel=1 --add-modules "$modules" \
            --no-header-files --no-man-pages --generate-cds-archive --output "$work/runtime"
    else
        copy_runtime
    fi
    rm -f "$work"/runtime/lib/server/classes_nocoops*.jsa # for heaps from 32 GB on
}

install_runtime() { # TO
    link_runtime
    cp -RL "$work/runtime" "$1" # Jib knows no links
    chmod -R u=rwX,go=rX "$1"
    # A JDK from a Linux package trusts whom this machine trusts, its private authorities included.
    if [ -L "$jdk/lib/security/cacerts" ]; then
        local public=/usr/share/ca-certificates/mozilla
        [ -d "$public" ] || fail "$public is missing: install ca-certificates, or set JAVA_HOME to a JDK from an archive"
        "$jdk/bin/java" -XX:TieredStopAtLevel=1 "$here/TrustStore.java" "$public" "$1/lib/security/cacerts"
    fi
}

# Keeps the native libraries for Linux on x86_64 and aarch64. On any other processor, every library is kept.
strip_natives() { # FOLDER
    quietly "$jdk/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$root/distribution/target/mortise-$version/lib/cli/*" \
        io.mortise.cli.assembly.StripNatives "$1"
}

set_times() { # FOLDER
    find "$1" -exec touch --no-dereference --date="$timestamp" {} +
}

# Made once for all packages of a run.
stage_home() {
    [ ! -d "$home" ] || return 0
    copy_distribution "$home"
    strip_natives "$home"
    install_runtime "$home/runtime"
    set_times "$home"
    local environment=(PATH="$PATH" TMPDIR="${TMPDIR:-/tmp}")
    ! $quick || environment+=(MORTISE_TRAINING_MESSAGES=300)
    quietly env -i "${environment[@]}" "$home/bin/mortise" train
    set_times "$home"
}
