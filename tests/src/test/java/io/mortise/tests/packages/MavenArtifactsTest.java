// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.packages;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The bundle for Maven Central: of a few modules, in a copy of the tree that is given a release's
 * version.
 */
@Tag("deep")
final class MavenArtifactsTest {
    @Test
    void everyArtifactHasSourcesJavadocChecksumsAndASignature(@TempDir Path folder)
            throws Exception {
        String signatures =
                Command.shell(
                        """
                        cd "$2"; mkdir -m 700 tree keys bundle
                        git -C "$1" ls-files -z | tar -C "$1" --null -T - -c | tar -C tree -x
                        (cd tree; git init -q; git add -A; bash .ci/version 9.9.9)
                        export GNUPGHOME=$PWD/keys
                        trap 'gpgconf --kill gpg-agent' EXIT
                        gpg --batch --passphrase '' --quick-generate-key 'Throw-away key' ed25519
                        tree/distribution/packages/build --out out maven \\
                            -- -Derrorprone=off -am -pl bom,archetype,plugins/auth-jwt
                        (cd out; gpg --verify SHA256SUMS.asc SHA256SUMS; sha256sum -c SHA256SUMS)
                        cd bundle; "$3/bin/jar" --extract --file ../out/mortise-9.9.9-maven.zip
                        find . -name '*.jar' -o -name '*.pom' -o -name '*.json' | while read -r file; do
                            gpg --verify "$file.asc" "$file"
                            echo "$(< "$file.sha1")  $file" | sha1sum -c
                            echo "$(< "$file.md5")  $file" | md5sum -c
                        done
                        """,
                        Packages.ROOT,
                        folder,
                        System.getProperty("java.home"));

        assertThat(signatures).contains("Throw-away key");
        Path group = folder.resolve("bundle/io/mortise");
        for (String artifact : List.of("mortise-spi", "mortise-auth-jwt")) {
            for (String end : List.of(".pom", ".jar", "-sources.jar", "-javadoc.jar")) {
                assertThat(group.resolve("%1$s/9.9.9/%1$s-9.9.9%2$s".formatted(artifact, end)))
                        .isNotEmptyFile();
            }
        }
        assertThat(group.resolve("mortise-plugin-parent/9.9.9")).isDirectory();
        try (Stream<Path> files = Files.walk(group)) {
            assertThat(files).noneMatch(file -> file.toString().contains("maven-metadata"));
        }
        JsonNode sbom =
                new ObjectMapper().readTree(folder.resolve("out/mortise-9.9.9.cdx.json").toFile());
        assertThat(sbom.path("bomFormat").asText()).isEqualTo("CycloneDX");
        assertThat(sbom.path("components").findValuesAsText("purl"))
                .anyMatch(purl -> purl.contains("nimbus-jose-jwt"))
                .noneMatch(purl -> purl.contains("junit"));
    }
}
