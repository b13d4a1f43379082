package ${package};

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.testing.protocol.Login;
import io.mortise.testing.protocol.ProtocolClient;

import org.jspecify.annotations.Nullable;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;

/** The client with which the protocol kit tests the line protocol. */
final class LineClient implements ProtocolClient {
    private static final Duration ANSWER_TIMEOUT = Duration.ofMinutes(1);

    private final Socket socket;
    private final InputStream input;

    /** The beginning of a line, which is kept if a read times out. */
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();

    LineClient(InetSocketAddress address, @Nullable Login login) throws IOException {
        socket = new Socket(address.getAddress(), address.getPort());
        try {
            socket.setTcpNoDelay(true);
            input = new BufferedInputStream(socket.getInputStream());
            call(login == null ? "LOGIN" : "LOGIN " + login.user() + " " + login.password());
        } catch (IOException refused) {
            socket.close();
            throw refused;
        }
    }

    @Override
    public void publish(String topic, String text) throws IOException {
        call("PUB " + topic + " " + text);
    }

    @Override
    public void subscribe(String topic) throws IOException {
        call("SUB " + topic);
    }

    @Override
    public @Nullable String receive(Duration timeout) throws IOException {
        try {
            String message = readLine(timeout);
            if (!message.startsWith("MSG ")) {
                throw new IOException(message);
            }
            return message.split(" ", 3)[2];
        } catch (SocketTimeoutException _) {
            return null;
        }
    }

    private void call(String command) throws IOException {
        socket.getOutputStream().write((command + "\n").getBytes(UTF_8));
        String answer = readLine(ANSWER_TIMEOUT);
        if (!answer.equals("OK")) {
            throw new IOException(answer);
        }
    }

    private String readLine(Duration timeout) throws IOException {
        socket.setSoTimeout(Math.toIntExact(timeout.toMillis()));
        for (int next = input.read(); next != '\n'; next = input.read()) {
            if (next < 0) {
                throw new EOFException("The broker has closed the connection");
            }
            line.write(next);
        }
        String text = line.toString(UTF_8);
        line.reset();
        return text;
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
