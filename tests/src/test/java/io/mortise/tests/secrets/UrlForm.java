// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.secrets;

import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The place of a secret in a URL. */
enum UrlForm {
    NONE,
    LOGIN,
    QUERY,
    PATH;

    private static final Pattern URL_NAME =
            Pattern.compile("(?i)(url|uri|endpoint|connection\\.string)$");
    private static final Pattern SCHEME =
            Pattern.compile("(jdbc:postgresql)|\\b(?!jdbc:)(?<!:)([a-z]+)://|\\b(ldap) ");

    /** Returns true if a setting's name or description says that it is a URL. */
    static boolean isUrl(String name, String description) {
        return URL_NAME.matcher(name).find() || description.matches("(?s)(URL|The .*ldap URLs).*");
    }

    /** Returns the first scheme that a description names, or else {@code http}. */
    static String schemeIn(String description) {
        Matcher scheme = SCHEME.matcher(description);
        return scheme.find() ? scheme.group().replaceAll("://| ", "") : "http";
    }

    /** Returns a URL of the server. Only HTTP has tokens in its paths. */
    String url(String scheme, RefusingServer server, Supplier<String> secret) {
        String path = scheme.matches("jdbc.*|hdfs") ? "/shop" : "";
        String plain = scheme + "://" + server.address() + path;
        return switch (this) {
            case NONE -> plain;
            case LOGIN -> plain.replace("://", "://shop:" + secret.get() + "@");
            case QUERY ->
                    plain + (scheme.equals("http") ? "/in?code=" : "?password=") + secret.get();
            case PATH ->
                    scheme.equals("http")
                            ? plain + "/hooks/" + Marks.likeWords(secret.get())
                            : plain;
        };
    }
}
