// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.Broker.Endpoint;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The page for a browser that expects RabbitMQ's management UI. It leads to the console. */
final class LandingPage {
    private static final String ADMIN = "admin";

    /** Admits nothing that HTML would have to escape. */
    private static final Pattern HOST =
            Pattern.compile("([A-Za-z0-9._-]{1,253}|\\[[0-9A-Fa-f:.]{2,45}])(:\\d{1,5})?");

    private LandingPage() {}

    /**
     * Returns the page.
     *
     * @param hostHeader the link uses the name under which the browser reached this machine
     */
    static Answer answer(Broker broker, @Nullable String hostHeader) {
        Matcher given = HOST.matcher(hostHeader == null ? "" : hostHeader);
        String host = given.matches() ? given.group(1) : "localhost";
        String text =
                broker.self().endpoints().stream()
                        .filter(it -> broker.protocolOf(it.listener()).equals(ADMIN))
                        .min(Comparator.comparing(it -> !it.listener().equals(ADMIN)))
                        .map(it -> link(host, it))
                        .orElse("The console is not running; start the plugin admin-http.");
        return Answer.text(200, "text/html; charset=utf-8", page(text));
    }

    private static String link(String host, Endpoint console) {
        return "Queues, exchanges and clients are in <a href=\"//%s:%s/\">the console</a>."
                .formatted(host, console.port());
    }

    private static String page(String text) {
        return """
        <!doctype html>
        <html lang="en">
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <title>Mortise</title>
        <h1>Mortise</h1>
        <p>This port serves RabbitMQ's management API below <code>/api/</code>.</p>
        <p>%s</p>
        <p><code>mortise console</code> prints the console's address with a sign-in link.</p>
        </html>
        """
                .formatted(text);
    }
}
