// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mqtt;

import org.eclipse.paho.mqttv5.client.MqttAsyncClient;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.client.internal.NetworkModule;
import org.eclipse.paho.mqttv5.client.persist.MemoryPersistence;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.jspecify.annotations.Nullable;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.stream.Stream;

/**
 * A Paho client that limits the size of incoming packets. Paho allocates the length that a packet
 * declares, up to 256 MB, so invalid input could exhaust the broker's heap. Announcing a Maximum
 * Packet Size does not help, because the remote broker would silently discard larger messages (MQTT
 * 5.0, 3.1.2.11.4).
 */
final class BoundedClient extends MqttAsyncClient {
    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 16;
    private static final long START_MILLIS = 20_000;

    private volatile List<BoundedModule> modules = List.of();

    BoundedClient(String url, String id) throws MqttException {
        super(url, id, new MemoryPersistence());
    }

    @Override
    protected NetworkModule[] createNetworkModules(String address, MqttConnectionOptions options)
            throws MqttException {
        modules =
                Stream.of(super.createNetworkModules(address, options))
                        .map(BoundedModule::new)
                        .toList();
        return modules.toArray(NetworkModule[]::new);
    }

    /** Closes the socket first: Paho keeps it and three threads while it waits for a CONNACK. */
    @Override
    public void close(boolean force) throws MqttException {
        try {
            for (BoundedModule module : modules) {
                module.stop();
            }
        } catch (IOException e) {
            throw new MqttException(e);
        } finally {
            super.close(force);
        }
    }

    private record BoundedModule(NetworkModule plain) implements NetworkModule {
        @Override
        public void start() throws IOException, MqttException {
            plain.start();
        }

        @Override
        public InputStream getInputStream() throws IOException {
            return new Packets(plain.getInputStream(), Thread.currentThread());
        }

        @Override
        public OutputStream getOutputStream() throws IOException {
            return plain.getOutputStream();
        }

        @Override
        public void stop() throws IOException {
            plain.stop();
        }

        @Override
        public String getServerURI() {
            return plain.getServerURI();
        }
    }

    /** Checks the length in each packet's Fixed Header (MQTT 5.0, 2.1.1). Not thread-safe. */
    private static final class Packets extends FilterInputStream {
        private int headerBytes;
        private int length;
        private int bodyLeft;
        private @Nullable Thread connecting;

        Packets(InputStream in, Thread connecting) {
            super(in);
            this.connecting = connecting;
        }

        /**
         * Waits for Paho's connecting thread to finish. That thread would hang forever if the
         * reader failed before the thread had seen it running.
         */
        private void awaitConnecting() throws IOException {
            if (connecting == null) {
                return;
            }
            try {
                connecting.join(START_MILLIS);
                connecting = null;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted while connecting", e);
            }
        }

        @Override
        public int read() throws IOException {
            awaitConnecting();
            int next = in.read();
            if (next >= 0) {
                follow(next);
            }
            return next;
        }

        @Override
        public int read(byte[] bytes, int offset, int most) throws IOException {
            awaitConnecting();
            int count = in.read(bytes, offset, most);
            if (count > 0 && count <= bodyLeft) {
                bodyLeft -= count;
            } else {
                for (int i = 0; i < count; i++) {
                    follow(bytes[offset + i]);
                }
            }
            return count;
        }

        private void follow(int next) throws IOException {
            if (bodyLeft > 0) {
                bodyLeft--;
                return;
            }
            if (++headerBytes == 1) {
                length = 0;
                return;
            }
            length |= (next & 0x7F) << 7 * (headerBytes - 2);
            if (headerBytes > 5 || length > MAX_BYTES) {
                throw new IOException(
                        "received data that is not MQTT, or a packet of more than "
                                + MAX_BYTES
                                + " bytes, a sixteenth of the heap");
            }
            if ((next & 0x80) == 0) {
                headerBytes = 0;
                bodyLeft = length;
            }
        }
    }
}
