// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest.client;

import java.util.regex.Pattern;

/** Removes comments from PEM text, for the tools that do not have the broker's SPI. */
public final class PemComments {
    /** Base64 can begin with "//", so such signs count only before a boundary. */
    private static final Pattern COMMENT =
            Pattern.compile(
                    "(?m)^[^!-~\r\n]*+([#;]|(//|/\\*|<!--|--\\s|(?i:rem)\\s).*-(BEGIN|END) ).*");

    private PemComments() {}

    /** Returns the text with its comment lines emptied. */
    public static String strip(String pem) {
        return COMMENT.matcher(pem).replaceAll("");
    }
}
