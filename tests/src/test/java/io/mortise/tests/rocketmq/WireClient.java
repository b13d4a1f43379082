// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.rocketmq.remoting.exception.RemotingCommandException;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.HashMap;

/** Single requests on a socket, in frames that RocketMQ's own classes make and read. */
public final class WireClient implements AutoCloseable {
    private final Socket socket = new Socket();
    private final int port;

    /** Connects with its first bytes: the broker does not wait long for those. */
    public WireClient(int port) throws IOException {
        this.port = port;
        socket.setSoTimeout(60_000);
        socket.setTcpNoDelay(true);
    }

    /**
     * @param fields as {@code name=value name=value}
     */
    public static RemotingCommand request(int code, String fields, String body) {
        RemotingCommand request = RemotingCommand.createRequestCommand(code, null);
        request.setExtFields(new HashMap<>());
        for (String field : fields.isEmpty() ? new String[0] : fields.split(" ", -1)) {
            request.addExtField(field.split("=", 2)[0], field.split("=", 2)[1]);
        }
        request.setBody(body.replace('\'', '"').getBytes(UTF_8));
        return request;
    }

    public RemotingCommand call(int code, String fields, String body) throws Exception {
        return call(request(code, fields, body));
    }

    public RemotingCommand call(RemotingCommand request) throws Exception {
        send(request);
        return responseTo(request);
    }

    /** Sends a request without waiting for its response. */
    public void send(RemotingCommand request) throws IOException {
        write(request.encode().array());
    }

    /** Reads up to the response to a request, and discards other frames. */
    public RemotingCommand responseTo(RemotingCommand request) throws Exception {
        RemotingCommand response;
        do {
            response = read();
        } while (!response.isResponseType() || response.getOpaque() != request.getOpaque());
        return response;
    }

    void write(byte[] bytes) throws IOException {
        if (!socket.isConnected()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        }
        socket.getOutputStream().write(bytes);
    }

    RemotingCommand read() throws IOException, RemotingCommandException {
        var in = new DataInputStream(socket.getInputStream());
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        return RemotingCommand.decode(frame);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
