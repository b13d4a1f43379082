package ${package};

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** Tests the protocol against an embedded broker. */
class LineProtocolTest {
    @TempDir Path data;

    @Test
    void publishesLines() throws Exception {
        try (var broker = EmbeddedBroker.builder(data).start()) {
            assertThat(say(broker, 3, "LOGIN", "PUB room/kitchen 21.5", "PUB room/hall 19"))
                    .containsExactly("OK", "OK", "OK");
            Topic topic = broker.broker().topics().find(TenantId.DEFAULT, "room");
            assertThat(topic).isNotNull();
            long records = 0;
            for (int i = 0; i < topic.partitionCount(); i++) {
                records += topic.partition(i).highWatermark();
            }
            assertThat(records).isEqualTo(2);
        }
    }

    @Test
    void deliversToSubscribers() throws Exception {
        try (var broker = EmbeddedBroker.builder(data).start()) {
            assertThat(say(broker, 4, "LOGIN", "SUB room/+", "PUB room/hall 19"))
                    .containsExactlyInAnyOrder("OK", "OK", "OK", "MSG room/hall 19");
        }
    }

    @Test
    void answersInOrderAndSaysWhatIsWrong() throws Exception {
        try (var broker = EmbeddedBroker.builder(data).start()) {
            assertThat(say(broker, 1, "PUB a b")).containsExactly("ERROR expected LOGIN");

            List<String> answers = say(broker, 4, "LOGIN", "PUB a b", "nothing", "PUB a/+ b");
            assertThat(answers).startsWith("OK", "OK", "ERROR expected PUB or SUB");
            assertThat(answers.getLast()).startsWith("ERROR").contains("wildcard");
        }
    }

    /** Sends all lines at once, and returns the given number of lines from the broker. */
    private static List<String> say(EmbeddedBroker broker, int expected, String... lines)
            throws Exception {
        int port = broker.port("${artifactId}");
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port);
                var answers =
                        new BufferedReader(
                                new InputStreamReader(
                                        socket.getInputStream(), StandardCharsets.UTF_8))) {
            socket.setSoTimeout(60_000);
            String text = String.join("\n", lines) + "\n";
            socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
            return answers.lines().limit(expected).toList();
        }
    }
}
