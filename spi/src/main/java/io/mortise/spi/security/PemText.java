// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the blocks of a PEM text (RFC 7468) that an operator has commented out. */
public final class PemText {
    private static final Pattern BLOCK_OR_LINE = Pattern.compile("-{1,5}BEGIN [A-Z0-9 ]+-|[\r\n]");
    private static final Pattern BOUNDARY = Pattern.compile("-BEGIN |(-END [A-Z0-9 ]+-{0,5})");

    /** A comment sign, after any indentation and a byte order mark in any decoding. */
    private static final Pattern COMMENT =
            Pattern.compile("[^!-~\r\n]*+(#|;|//|/\\*|<!--|--\\s|(?i:rem)\\s)");

    /** The other comment signs are not recognized here: Base64 can begin with "//". */
    private static final Pattern COMMENTED_CONTENT =
            Pattern.compile("[\r\n][ \t]*+[#;][#; \t]*+[A-Za-z0-9+/-]");

    private PemText() {}

    /**
     * Removes each block whose BEGIN line is a comment, or that has a line of content behind {@code
     * #} or {@code ;}. All other text is kept, including blocks that are indented, cut off or on a
     * single line.
     */
    public static String withoutCommentedBlocks(String pem) {
        var kept = new StringBuilder();
        Matcher next = BLOCK_OR_LINE.matcher(pem);
        Matcher comment = COMMENT.matcher(pem);
        boolean inComment = comment.lookingAt();
        int copied = 0;
        while (next.find()) {
            if (pem.charAt(next.start()) != '-') {
                inComment = comment.region(next.end(), pem.length()).lookingAt();
                continue;
            }
            int end = blockEnd(pem, next.end());
            if (inComment || COMMENTED_CONTENT.matcher(pem).region(next.end(), end).find()) {
                kept.append(pem, copied, Math.max(copied, next.start()));
                copied = end;
            }
        }
        return kept.append(pem, copied, pem.length()).toString();
    }

    /**
     * Returns true if a block is commented out in another way than by {@code #} before each of its
     * lines. Libraries that read PEM themselves may still use such a block.
     */
    public static boolean hasPartlyCommentedBlock(String pem) {
        var rest = new StringBuilder();
        int blockStart = -1;
        for (String line : pem.lines().toList()) {
            if (!line.stripLeading().startsWith("#")) {
                blockStart = -1;
            } else if (line.contains("-BEGIN ")) {
                blockStart =
                        line.stripTrailing().endsWith("-") && !line.contains("-END ")
                                ? rest.length()
                                : -1;
            } else if (line.contains("-END ") && blockStart >= 0) {
                rest.setLength(blockStart);
                blockStart = -1;
                continue;
            }
            rest.append(line).append('\n');
        }
        return withoutCommentedBlocks(rest.toString()).length() < rest.length();
    }

    /**
     * Returns true if the text has blocks that are all commented out, or nothing but blank lines
     * and {@code #} comments.
     */
    public static boolean isWithdrawn(String pem) {
        return pem.contains("-BEGIN ")
                ? !withoutCommentedBlocks(pem).contains("-BEGIN ")
                : pem.lines().allMatch(line -> line.isBlank() || line.strip().startsWith("#"));
    }

    /** Returns the index after the block's END boundary, or {@code from} if it has none. */
    private static int blockEnd(String pem, int from) {
        Matcher boundary = BOUNDARY.matcher(pem);
        return boundary.find(from) && boundary.group(1) != null ? boundary.end() : from;
    }
}
