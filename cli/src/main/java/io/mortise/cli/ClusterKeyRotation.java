// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.cli;

import io.mortise.manifest.client.PemComments;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Takes a key file to the next stage of its replacement. A node presents the first key and trusts
 * both, so the nodes of consecutive stages accept each other.
 */
final class ClusterKeyRotation {
    private static final Pattern KEY =
            Pattern.compile(
                    "-----BEGIN (EC )?PRIVATE KEY-----.*?-----END CERTIFICATE-----",
                    Pattern.DOTALL);
    private static final String ADDED = "Stage 1 of 3: the new key is trusted";
    private static final String SWAPPED = "Stage 2 of 3: the new key is presented";

    /** The stage that a file has reached. */
    record Stage(String description, boolean last) {}

    private ClusterKeyRotation() {}

    /** Replaces the file atomically, and keeps its owner and permissions. */
    static Stage advance(Path file) throws IOException {
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        // A key that is commented out must not come back into use.
        String active = PemComments.strip(text);
        List<String> keys = KEY.matcher(active).results().map(it -> it.group() + "\n").toList();
        if (keys.size() == 1) {
            replace(file, "# " + ADDED + "\n" + keys.getFirst() + ClusterKeyFile.generate());
            return new Stage(ADDED, false);
        }
        if (keys.size() == 2 && text.contains(ADDED)) {
            replace(file, "# " + SWAPPED + "\n" + keys.getLast() + keys.getFirst());
            return new Stage(SWAPPED, false);
        }
        if (keys.size() == 2 && text.contains(SWAPPED)) {
            replace(file, keys.getFirst());
            return new Stage("Stage 3 of 3: the old key is refused", true);
        }
        throw CommandFailure.refused(
                file + " is not as 'mortise cluster key' wrote it; copy it again from a node");
    }

    private static void replace(Path link, String text) throws IOException {
        Path file = link.toRealPath();
        Path next = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(next);
        ClusterKeyFile.write(next, text);
        PosixFileAttributes old = Files.readAttributes(file, PosixFileAttributes.class);
        PosixFileAttributeView view =
                Files.getFileAttributeView(next, PosixFileAttributeView.class);
        view.setOwner(old.owner());
        view.setGroup(old.group());
        view.setPermissions(old.permissions());
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
