// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.mapping.Bridge;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.connector.TrustedCertificates;

import org.eclipse.paho.mqttv5.client.IMqttToken;
import org.eclipse.paho.mqttv5.client.MqttAsyncClient;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.client.MqttDisconnectResponse;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.eclipse.paho.mqttv5.common.packet.MqttProperties;
import org.eclipse.paho.mqttv5.common.packet.MqttReturnCode;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** Connection settings, client helpers and error classification for the remote MQTT broker. */
final class Remote {
    static final String QOS = "qos";
    static final String LOCAL = "local.prefix";
    static final String REMOTE = "remote.prefix";

    static final String RETAIN = "retain";

    private static final int TIMEOUT_SECONDS = 20;

    /**
     * The Reason Codes of permanent failures: bad user name or password, not authorized, bad
     * authentication method and packet too large.
     */
    private static final Set<Integer> PERMANENT_CODES = Set.of(0x86, 0x87, 0x8C, 0x95, 4, 5);

    private Remote() {}

    static List<Setting> settings() {
        return List.of(
                Setting.text("url", "tcp://HOST:1883 or ssl://HOST:8883").need().in("Connection"),
                TrustedCertificates.SETTING,
                Setting.text("username", "The user name on the remote broker.").in("Connection"),
                Setting.text("password", "The user's password.").hidden().in("Connection"),
                Setting.text(
                                "client.id",
                                "The Client Identifier, to which the task number is appended. By"
                                    + " default it is derived from the connector name and the"
                                    + " broker id. Two connectors with one id share a session, and"
                                    + " each gets only some messages.")
                        .in("Connection"),
                Setting.text(LOCAL, "The prefix that local topics have and remote topics do not.")
                        .in("Messages"),
                Setting.text(REMOTE, "The prefix that remote topics have and local topics do not.")
                        .in("Messages"),
                Bridge.NAME.in("Messages"));
    }

    static List<SettingFault> faults(Settings settings) {
        // Paho uses such a login only for the handshake of a WebSocket.
        if (settings.text("url").matches("(?is)(tcp|ssl)://[^/]*@.*")) {
            return List.of(
                    new SettingFault("url", "must not contain a login: set username and password"));
        }
        return TrustedCertificates.faults(settings, settings.text("url").matches("(ssl|wss):.*"));
    }

    /** Connects, and returns the properties of the CONNACK. */
    static MqttProperties connect(
            MqttAsyncClient client, Settings settings, MqttConnectionOptions options)
            throws MqttException {
        options.setConnectionTimeout(TIMEOUT_SECONDS);
        options.setKeepAliveInterval(30);
        options.setAutomaticReconnect(false);
        if (TrustedCertificates.isSet(settings)) {
            options.setSocketFactory(TrustedCertificates.context(settings).getSocketFactory());
        }
        if (settings.has("username")) {
            options.setUserName(settings.text("username"));
        }
        if (settings.has("password")) {
            options.setPassword(settings.text("password").getBytes(UTF_8));
        }
        IMqttToken token = client.connect(options);
        token.waitForCompletion(TIMEOUT_SECONDS * 1_000L);
        return token.getResponseProperties();
    }

    /**
     * Waits for an acknowledgement and checks it, because Paho treats a negative acknowledgement as
     * success.
     *
     * @return the Reason Code if it indicates a failure (MQTT 5.0, 2.4), otherwise 0
     */
    static int refusal(IMqttToken token) throws MqttException {
        token.waitForCompletion(TIMEOUT_SECONDS * 1_000L);
        int[] codes = token.getReasonCodes();
        return codes == null
                ? 0
                : IntStream.of(codes)
                        .filter(it -> it >= MqttReturnCode.RETURN_CODE_UNSPECIFIED_ERROR)
                        .findFirst()
                        .orElse(0);
    }

    /** Returns a name that differs between connectors, also between those of different brokers. */
    static String name(TaskContext context) {
        return "mortise-" + context.qualifiedName().replace('@', '-');
    }

    /** Returns the Client Identifier of a task. */
    static String clientId(TaskContext context) {
        String id = context.settings().text("client.id");
        return (id.isEmpty() ? name(context) : id) + "-" + context.index();
    }

    static MqttAsyncClient client(Settings settings, String id) throws MqttException {
        return new BoundedClient(settings.text("url"), id);
    }

    /** Disconnects the client and releases its resources, regardless of its state. */
    static void close(MqttAsyncClient client) {
        try {
            if (client.isConnected()) {
                client.disconnectForcibly(0, 1_000, true);
            }
        } catch (MqttException gone) {
            // The client is closed below in any case.
        }
        try {
            client.close(true);
        } catch (MqttException gone) {
            // Ignored: the client is no longer used.
        }
    }

    /**
     * Converts a client failure to the retriable or permanent exception to report to the broker.
     */
    static Exception explain(MqttException failure) {
        String message = "the other MQTT broker: " + describe(failure);
        return PERMANENT_CODES.contains(failure.getReasonCode())
                ? new IllegalStateException(message, failure)
                : new RetriableException(message, failure);
    }

    /** Describes why a connection ended: by a DISCONNECT (MQTT 5.0, 3.14), or by a failure. */
    static String describe(MqttDisconnectResponse response) {
        if (response.getException() != null) {
            return describe(response.getException());
        }
        int code = response.getReturnCode();
        String name =
                code < MqttReturnCode.RETURN_CODE_UNSPECIFIED_ERROR
                        ? ""
                        : ": " + new MqttException(code).getMessage().replaceFirst("\\.$", "");
        String reason = response.getReasonString();
        return "it sent DISCONNECT%s (Reason Code 0x%02X)%s"
                .formatted(name, code, reason == null ? "" : ": " + reason);
    }

    private static String describe(MqttException failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        return (cause.getMessage() == null ? failure : cause).getMessage();
    }
}
