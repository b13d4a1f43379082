# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# The artifacts in the layout of a Maven repository, as the one zip that Maven Central's portal takes; and the SBOM.

# They say where the project lives and who answers for it, so only its publisher can write them.
warn_of_missing_elements() {
    local element missing=()
    for element in url scm developers; do
        grep -q "^    <$element>" "$root/pom.xml" || missing+=("<$element>")
    done
    [ ${#missing[@]} = 0 ] || echo "Maven Central will refuse these artifacts until pom.xml has ${missing[*]}: see CONTRIBUTING.md" >&2
}

build_maven() {
    local repository=$work/repository file
    warn_of_missing_elements
    [ ${#maven_arguments[@]} -gt 0 ] || maven_arguments=(-pl '!distribution,!simulation,!tests,!tests/runner,!bench')
    quietly mvn -B -f "$root/pom.xml" -Pmortise-release -DskipTests -Dformat.skip=true -Dmaven.install.skip=true \
        "-DaltDeploymentRepository=bundle::file:$repository" "${maven_arguments[@]}" deploy
    # Central keeps its own lists of versions. A snapshot's files cannot be found without theirs.
    find "$repository" -name 'maven-metadata.xml*' ! -path "*-SNAPSHOT/*" -delete
    while IFS= read -r -d '' file; do
        sign "$file"
    done < <(find "$repository" \( -name '*.jar' -o -name '*.pom' -o -name '*.json' \) -print0)
    "$jdk/bin/jar" --create --no-manifest --no-compress --date="$timestamp" --file "$out/mortise-$version-maven.zip" -C "$repository" io
    cp "$repository/io/mortise/mortise/$version"/*-cyclonedx.json "$out/mortise-$version.cdx.json"
}
