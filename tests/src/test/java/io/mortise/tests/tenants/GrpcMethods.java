// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.HeartbeatResponse;
import apache.rocketmq.v2.MessagingServiceGrpc;

import org.apache.rocketmq.shaded.com.google.protobuf.Message;
import org.apache.rocketmq.shaded.com.google.protobuf.util.JsonFormat;
import org.apache.rocketmq.shaded.io.grpc.MethodDescriptor;
import org.apache.rocketmq.shaded.io.grpc.MethodDescriptor.PrototypeMarshaller;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Lists the methods of RocketMQ's gRPC service that the plugin serves, and builds their requests.
 */
final class GrpcMethods {
    /** The fields of all requests. Each request takes those that it has. */
    private static final String FIELDS =
            """
            {'topic': $, 'group': $, 'messageQueue': {'topic': $}, 'clientType': 'SIMPLE_CONSUMER',
             'endpoints': {'scheme': 'IPv4', 'addresses': [{'host': '127.0.0.1', 'port': 1}]},
             'settings': {'clientType': 'SIMPLE_CONSUMER', 'subscription': {'group': $}},
             'messages': [{'topic': $, 'body': 'b3du', 'systemProperties': {'messageId': 'own'}}],
             'entries': [{'receiptHandle': '0'}], 'receiptHandle': '0', 'recallHandle': '0',
             'transactionId': '0', 'resolution': 'ROLLBACK', 'batchSize': 9,
             'invisibleDuration': '60s', 'longPollingTimeout': '0s'}
            """;

    private GrpcMethods() {}

    /**
     * Reads the names from the plugin's table, which needs no services until a method is called.
     */
    static List<String> all() throws ReflectiveOperationException {
        Class<?> table = Class.forName("io.mortise.protocol.rocketmq.grpc.Methods");
        Constructor<?> constructor = table.getDeclaredConstructors()[0];
        constructor.setAccessible(true);
        Field byPath = table.getDeclaredField("byPath");
        byPath.setAccessible(true);
        Object methods = constructor.newInstance(new Object[constructor.getParameterCount()]);
        return ((Map<?, ?>) byPath.get(methods))
                .keySet().stream()
                        .map(it -> MethodDescriptor.extractBareMethodName((String) it))
                        .toList();
    }

    /** Returns a request in which every topic and group has the given name. */
    static byte[] request(String method, String namespace, String name) throws IOException {
        var marshaller =
                (PrototypeMarshaller<?>)
                        MessagingServiceGrpc.getServiceDescriptor().getMethods().stream()
                                .filter(it -> method.equals(it.getBareMethodName()))
                                .findAny()
                                .orElseThrow(() -> new AssertionError("the client lacks " + method))
                                .getRequestMarshaller();
        Message.Builder request = ((Message) marshaller.getMessagePrototype()).newBuilderForType();
        String resource = "{'resourceNamespace': '%s', 'name': '%s'}".formatted(namespace, name);
        JsonFormat.parser()
                .ignoringUnknownFields()
                .merge(FIELDS.replace("$", resource).replace('\'', '"'), request);
        return request.build().toByteArray();
    }

    /** Returns the status codes of a call. The status is the first field of every response type. */
    static List<Code> codes(List<byte[]> responses) throws IOException {
        List<Code> codes = new ArrayList<>();
        for (byte[] bytes : responses) {
            HeartbeatResponse response = HeartbeatResponse.parseFrom(bytes);
            if (response.hasStatus()) {
                codes.add(response.getStatus().getCode());
            }
        }
        return codes;
    }
}
