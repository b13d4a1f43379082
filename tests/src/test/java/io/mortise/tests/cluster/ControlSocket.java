// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;

/** Sends requests to the control socket of a data directory, as the command line does. */
public record ControlSocket(Path data) {
    /** An HTTP response. */
    public record Response(int status, String body) {}

    /** Sends a request whose body is ASCII. */
    public Response send(String method, String path, String body) throws IOException {
        try (var socket =
                SocketChannel.open(UnixDomainSocketAddress.of(data.resolve("control.sock")))) {
            String request =
                    "%s %s HTTP/1.1\r\nContent-Length: %d\r\n\r\n%s"
                            .formatted(method, path, body.length(), body);
            Channels.newOutputStream(socket).write(request.getBytes(UTF_8));
            String response = new String(Channels.newInputStream(socket).readAllBytes(), UTF_8);
            return new Response(
                    Integer.parseInt(response.split(" ", 3)[1]), response.split("\r\n\r\n", 2)[1]);
        }
    }
}
