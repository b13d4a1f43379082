// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.endurance;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.connector.testing.TestTools;

import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** moto, an emulator of AWS. The first word of a place's name selects the service. */
final class MotoSystem extends HttpApiSystem {
    private static final Map<String, String> TARGETS =
            Map.of(
                    "sqs", "AmazonSQS",
                    "kinesis", "Kinesis_20131202",
                    "dynamodb", "DynamoDB_20120810",
                    "firehose", "Firehose_20150804",
                    "events", "AWSEvents");

    /** The messages that were taken from each queue. */
    private final Map<String, List<String>> received = new HashMap<>();

    /** The content of the objects that were read from S3, by path. */
    private final Map<String, String> objects = new HashMap<>();

    MotoSystem(Path parent) throws Exception {
        super(parent.resolve("moto"));
        String program = TestTools.program("moto_server", "moto").toString();
        start(List.of(program, "--host", "127.0.0.1", "--port", "" + port()));
    }

    private static String service(String place) {
        return place.substring(0, place.indexOf('_'));
    }

    @Override
    public void prepareSink(String place) throws Exception {
        switch (service(place)) {
            case "sqs" -> call("sqs", "CreateQueue", Map.of("QueueName", place));
            case "fifo" ->
                    call(
                            "sqs",
                            "CreateQueue",
                            Map.of(
                                    "QueueName",
                                    place + ".fifo",
                                    "Attributes",
                                    Map.of("FifoQueue", "true")));
            case "kinesis" ->
                    call("kinesis", "CreateStream", Map.of("StreamName", place, "ShardCount", 2));
            case "dynamodb" -> createTable(place);
            case "firehose" -> createDeliveryStream(place);
            case "events" -> createBus(place);
            default -> throw new IllegalArgumentException(place);
        }
    }

    @Override
    public Map<String, String> prepareSource(String place) throws Exception {
        prepareSink(place);
        return Map.of();
    }

    private void createTable(String place) throws Exception {
        call(
                "dynamodb",
                "CreateTable",
                Map.of(
                        "TableName",
                        place,
                        "BillingMode",
                        "PAY_PER_REQUEST",
                        "KeySchema",
                        List.of(Map.of("AttributeName", "id", "KeyType", "HASH")),
                        "AttributeDefinitions",
                        List.of(Map.of("AttributeName", "id", "AttributeType", "N"))));
    }

    private void createDeliveryStream(String place) throws Exception {
        s3("PUT", "/" + bucket(place));
        Map<String, String> destination =
                Map.of(
                        "RoleARN",
                        "arn:aws:iam::123456789012:role/firehose",
                        "BucketARN",
                        "arn:aws:s3:::" + bucket(place));
        call(
                "firehose",
                "CreateDeliveryStream",
                Map.of(
                        "DeliveryStreamName",
                        place,
                        "ExtendedS3DestinationConfiguration",
                        destination));
    }

    /** Creates a bus that forwards the events of the route's source to a queue. */
    private void createBus(String place) throws Exception {
        call("sqs", "CreateQueue", Map.of("QueueName", place));
        call("events", "CreateEventBus", Map.of("Name", place));
        call(
                "events",
                "PutRule",
                Map.of(
                        "Name",
                        "all",
                        "EventBusName",
                        place,
                        "EventPattern",
                        "{\"source\": [\"shop\"]}"));
        Map<String, String> queue =
                Map.of("Id", "queue", "Arn", "arn:aws:sqs:us-east-1:123456789012:" + place);
        call(
                "events",
                "PutTargets",
                Map.of("Rule", "all", "EventBusName", place, "Targets", List.of(queue)));
    }

    void deleteBus(String place) throws Exception {
        call(
                "events",
                "RemoveTargets",
                Map.of("Rule", "all", "EventBusName", place, "Ids", List.of("queue")));
        call("events", "DeleteRule", Map.of("Name", "all", "EventBusName", place));
        call("events", "DeleteEventBus", Map.of("Name", place));
    }

    @Override
    public void write(String place, List<String> values) throws Exception {
        for (String value : values) {
            if (service(place).equals("sqs")) {
                call(
                        "sqs",
                        "SendMessage",
                        Map.of("QueueUrl", queueUrl(place), "MessageBody", value));
            } else {
                call(
                        "kinesis",
                        "PutRecord",
                        Map.of(
                                "StreamName",
                                place,
                                "PartitionKey",
                                "k" + value.hashCode(),
                                "Data",
                                value.getBytes(UTF_8)));
            }
        }
    }

    @Override
    public List<String> read(String place) throws Exception {
        List<String> values = new ArrayList<>();
        switch (service(place)) {
            case "sqs" -> values.addAll(drain(place));
            case "fifo" -> values.addAll(drain(place + ".fifo"));
            case "kinesis" -> values.addAll(readStream(place));
            case "firehose" -> values.addAll(readBucket(bucket(place)));
            case "dynamodb" -> {
                for (JsonNode item :
                        call("dynamodb", "Scan", Map.of("TableName", place)).path("Items")) {
                    values.add(plain(JSON.createObjectNode().set("M", item)).toString());
                }
            }
            case "events" -> {
                for (String event : drain(place)) {
                    values.add(JSON.readTree(event).required("detail").toString());
                }
            }
            default -> throw new IllegalArgumentException(place);
        }
        return values;
    }

    private List<String> drain(String queue) throws Exception {
        List<String> bodies = received.computeIfAbsent(queue, _ -> new ArrayList<>());
        while (true) {
            List<Map<String, String>> receipts = new ArrayList<>();
            Map<String, Object> request =
                    Map.of("QueueUrl", queueUrl(queue), "MaxNumberOfMessages", 10);
            for (JsonNode message : call("sqs", "ReceiveMessage", request).path("Messages")) {
                bodies.add(message.required("Body").asText());
                receipts.add(
                        Map.of(
                                "Id",
                                "m" + receipts.size(),
                                "ReceiptHandle",
                                message.required("ReceiptHandle").asText()));
            }
            if (receipts.isEmpty()) {
                return bodies;
            }
            call(
                    "sqs",
                    "DeleteMessageBatch",
                    Map.of("QueueUrl", queueUrl(queue), "Entries", receipts));
        }
    }

    private List<String> readStream(String stream) throws Exception {
        List<String> values = new ArrayList<>();
        for (String shard :
                call("kinesis", "ListShards", Map.of("StreamName", stream))
                        .findValuesAsText("ShardId")) {
            JsonNode iterator =
                    call(
                            "kinesis",
                            "GetShardIterator",
                            Map.of(
                                    "StreamName",
                                    stream,
                                    "ShardId",
                                    shard,
                                    "ShardIteratorType",
                                    "TRIM_HORIZON"));
            for (JsonNode data : call("kinesis", "GetRecords", iterator).findValues("Data")) {
                values.add(new String(data.binaryValue(), UTF_8));
            }
        }
        return values;
    }

    /** moto delivers each record of Firehose as an object of its own. */
    private List<String> readBucket(String bucket) throws Exception {
        List<String> values = new ArrayList<>();
        for (String key : elements(s3("GET", "/" + bucket), "Key")) {
            String path = "/" + bucket + "/" + URLEncoder.encode(key, UTF_8).replace("%2F", "/");
            if (!objects.containsKey(path)) {
                objects.put(path, s3("GET", path));
            }
            values.add(objects.get(path));
        }
        return values;
    }

    /** Converts an attribute of DynamoDB to JSON. A set stays as it is, so it equals no sample. */
    private static JsonNode plain(JsonNode attribute) throws Exception {
        String type = attribute.fieldNames().next();
        JsonNode content = attribute.required(type);
        return switch (type) {
            case "S", "BOOL" -> content;
            case "N" -> JSON.readTree(content.asText());
            case "NULL" -> JSON.nullNode();
            case "L" -> {
                ArrayNode array = JSON.createArrayNode();
                for (JsonNode element : content) {
                    array.add(plain(element));
                }
                yield array;
            }
            case "M" -> {
                ObjectNode object = JSON.createObjectNode();
                for (Map.Entry<String, JsonNode> member : content.properties()) {
                    object.set(member.getKey(), plain(member.getValue()));
                }
                yield object;
            }
            default -> attribute;
        };
    }

    private static String bucket(String place) {
        return place.replace('_', '-');
    }

    private String queueUrl(String queue) {
        return "http://127.0.0.1:" + port() + "/123456789012/" + queue;
    }

    private String s3(String method, String path) throws Exception {
        return request(method, path, "", "Authorization", authorization("s3"));
    }

    private JsonNode call(String service, String action, Object request) throws Exception {
        return JSON.readTree(
                request(
                        "POST",
                        "/",
                        JSON.writeValueAsString(request),
                        "Content-Type",
                        "application/x-amz-json-1." + (service.matches("sqs|dynamodb") ? 0 : 1),
                        "X-Amz-Target",
                        TARGETS.get(service) + "." + action,
                        "Authorization",
                        authorization(service)));
    }

    /** moto takes the service and the region from this header, and checks no signature. */
    private static String authorization(String service) {
        return "AWS4-HMAC-SHA256 Credential=AKID/20260101/us-east-1/%s/aws4_request, SignedHeaders=host, Signature=0"
                .formatted(service);
    }
}
