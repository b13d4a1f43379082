# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# The container images, by Jib, on a base that is made of Debian's packages: no registry is asked.

images=$work/image

# What the JVM, native libraries in plugins and the launcher need.
base_packages=(base-files base-passwd bash coreutils dash findutils grep libc-bin libstdc++6 mawk sed zlib1g)

sha256() { # FILE
    sha256sum < "$1" | cut -d' ' -f1
}

# The base has what Jib cannot make itself: links, owners and the health check, which it passes on.
stage_base() {
    [ ! -f "$images/base.tar" ] || return 0
    need apt-get dpkg-deb jq
    local base=$images/base files=$images/base/files
    "$here/debian-root" "$files" "${base_packages[@]}"
    rm -rf "$files"/usr/share/{info,lintian,locale,man}
    find "$files/usr/share/doc" -type f ! -name copyright -delete
    echo 'mortise:x:10001:10001::/var/lib/mortise:/usr/sbin/nologin' >> "$files/etc/passwd"
    echo 'mortise:x:10001:' >> "$files/etc/group"
    install "$here/image/mortise" "$files/usr/bin/mortise"
    mkdir "$files/usr/share/mortise"
    ln -s /etc/mortise "$files/usr/share/mortise/conf"
    local tar=(tar -C "$files" --sort=name --numeric-owner --mtime="$timestamp" -f "$base/layer.tar")
    "${tar[@]}" --owner=0 --group=0 -c .
    mkdir -m 750 "$files/var/lib/mortise"
    "${tar[@]}" --owner=10001 --group=10001 -r ./var/lib/mortise
    jq --arg architecture "$(image_architecture)" --arg layer "sha256:$(sha256 "$base/layer.tar")" \
        '.architecture = $architecture | .rootfs.diff_ids = [$layer]' "$here/image/base.json" > "$base/config.json"
    echo '[{"Config": "config.json", "Layers": ["layer.tar"]}]' > "$base/manifest.json"
    tar -C "$base" -cf "$images/base.tar" manifest.json config.json layer.tar
}

image_architecture() {
    dpkg --print-architecture | sed 's/ppc64el/ppc64le/'
}

# Jib writes Docker's archive, or OCI's without the health check. This makes of Docker's one that is both, as "docker save" does.
add_oci_layout() { # JIB_ARCHIVE NAME:TAG TO
    local folder=$images/layout
    mkdir -p "$folder/blobs/sha256"
    tar -C "$folder" -xf "$1"
    (
        cd "$folder"
        blob() { # FILE MEDIA_TYPE: moves the file among the blobs and prints its descriptor
            local digest
            digest=$(sha256 "$1")
            printf '{"mediaType": "application/vnd.oci.image.%s", "digest": "sha256:%s", "size": %s}\n' "$2" "$digest" "$(stat -c %s "$1")"
            mv "$1" "blobs/sha256/$digest"
        }
        {
            blob "$(jq -r '.[0].Config' manifest.json)" config.v1+json
            jq -r '.[0].Layers[]' manifest.json | while read -r layer; do blob "$layer" layer.v1.tar+gzip; done
        } | jq -cs '{schemaVersion: 2, mediaType: "application/vnd.oci.image.manifest.v1+json", config: .[0], layers: .[1:]}' > oci.json
        jq -c --arg name "$2" 'def file: "blobs/" + (.digest | sub(":"; "/"));
            [{Config: (.config | file), RepoTags: [$name], Layers: (.layers | map(file))}]' oci.json > manifest.json
        blob oci.json manifest.v1+json | jq -c --arg name "$2" --arg tag "${2#*:}" '{schemaVersion: 2, manifests: [. + {annotations: {
            "org.opencontainers.image.ref.name": $tag, "io.containerd.image.name": ("docker.io/library/" + $name)}}]}' > index.json
        echo '{"imageLayoutVersion": "1.0.0"}' > oci-layout
        tar --sort=name --owner=0 --group=0 --numeric-owner --mtime="$timestamp" -cf "$3" oci-layout index.json manifest.json blobs
    )
    rm -rf "$folder" "$1"
}

run_jib() { # NAME:TAG FILE MAVEN_ARGUMENT...
    mkdir -p "$work/maven/classes" # Jib insists on it
    pack jib:buildTar "-Dimage.name=$1" "${@:3}" \
        "-Dimage.architecture=$(image_architecture)" -Djib.disableUpdateChecks=true \
        "-Djib.baseImageCache=$images/cache" "-Djib.applicationCache=$images/cache"
    add_oci_layout "$images/jib.tar" "$1" "$work/$2"
    mv "$work/$2" "$out/"
}

# Layers: the base; the run time and the slim broker, which both images share; what this image adds.
pack_image() { # NAME TAG PORTS
    local added=$images/$1 file=mortise-$version-$1-$(uname -m).tar
    install -D -m 644 "$here/image/$1.yaml" "$added/etc/mortise/mortise.yaml"
    install -m 644 "$home/conf/logging.properties" "$added/etc/mortise/"
    run_jib "mortise:$2" "$file" "-Dimage.added=$added" "-Djib.container.ports=$3"
}

# Splits the home into the layers runtime/, broker/ and, with what the slim image lacks, image/.
stage_layers() {
    [ ! -d "$images/broker" ] || return 0
    stage_home
    mkdir -p "$images"/{runtime/opt/mortise,broker/opt,image/opt/mortise/plugins}
    local broker=$images/broker/opt/mortise bundle
    cp -al "$home" "$broker"
    mv "$broker/runtime" "$images/runtime/opt/mortise/"
    mv "$broker/connectors" "$images/image/opt/mortise/"
    for bundle in "$broker"/plugins/*.jar; do
        case "${bundle##*/mortise-}" in
            protocol-mqtt-* | storage-segment-* | storage-memory-* | auth-* | admin-*) ;;
            *) mv "$bundle" "$images/image/opt/mortise/plugins/" ;;
        esac
    done
}

build_image() {
    stage_base
    stage_layers
    pack_image image "$version" 1883,5672,8080,8081,9092,9874,9876,15672
}

build_slim() {
    stage_base
    stage_layers
    pack_image slim "$version-slim" 1883,8080
}
