// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.testing.connector.SinkConnectorTck;
import io.mortise.spi.testing.connector.ValueSample;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The kit's rules, against MinIO. */
@Tag("system")
class S3SinkKitTest extends SinkConnectorTck {
    private static final Pattern NUMBER = Pattern.compile("\"id\":(\\d+)");
    private static MinioServer minio;

    @BeforeAll
    static void start() throws Exception {
        minio = new MinioServer();
    }

    @AfterAll
    static void end() throws Exception {
        minio.close();
    }

    @Override
    protected SinkConnector connector() {
        return new S3Sink();
    }

    @Override
    protected Map<String, String> settings() {
        Map<String, String> settings = new HashMap<>(minio.settings());
        settings.put("object.max.age.ms", "0");
        return settings;
    }

    @Override
    protected Collection<Long> arrived() throws Exception {
        List<Long> numbers = new ArrayList<>();
        for (String object : minio.objects("").values()) {
            for (Matcher found = NUMBER.matcher(object); found.find(); ) {
                numbers.add(Long.valueOf(found.group(1)));
            }
        }
        return numbers;
    }

    @Override
    protected void away() throws Exception {
        minio.stop();
    }

    @Override
    protected void back() throws Exception {
        minio.startAgain();
    }

    @Override
    protected SampleReader sampleReader() {
        return number ->
                minio.objects("kit/0/%018d".formatted(number / 100)).values().stream()
                        .flatMap(String::lines)
                        .filter(line -> line.startsWith("{\"id\":" + number + ","))
                        .map(line -> ValueSample.fromJson(line.getBytes(UTF_8)))
                        .findFirst()
                        .orElseThrow();
    }
}
