// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.endurance;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.testing.TestTools;

import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Azurite, Microsoft's emulator of Azure Blob Storage, with the account {@code shop}. */
final class AzuriteSystem extends HttpApiSystem {
    private static final String KEY = "+/+/U0VDUkVUIQ==";
    private static final String VERSION = "2019-12-12";
    private static final String EXPIRY = "2099-01-01T00:00:00Z";

    private final String signature = accountSignature();
    private final Map<String, String> blobs = new HashMap<>();
    private String container = "";

    AzuriteSystem(Path parent) throws Exception {
        super(parent.resolve("azurite"));
        Path program = TestTools.servers().resolve("azurite/node_modules/.bin/azurite-blob");
        start(
                List.of(
                        "env",
                        "AZURITE_ACCOUNTS=shop:" + KEY,
                        TestTools.file(program).toString(),
                        "--blobHost=127.0.0.1",
                        "--blobPort=" + port(),
                        "--inMemoryPersistence",
                        "--disableTelemetry",
                        "--skipApiVersionCheck",
                        "--silent"));
    }

    /** Returns the query of a shared access signature for the whole account. */
    private static String accountSignature() throws Exception {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(Base64.getDecoder().decode(KEY), "HmacSHA256"));
        String signed = "shop\nrwlc\nb\nsco\n\n" + EXPIRY + "\n\n\n" + VERSION + "\n";
        String digest = Base64.getEncoder().encodeToString(mac.doFinal(signed.getBytes(UTF_8)));
        return "?sv=%s&ss=b&srt=sco&sp=rwlc&se=%s&sig=%s"
                .formatted(VERSION, EXPIRY, URLEncoder.encode(digest, UTF_8));
    }

    @Override
    public void prepareSink(String place) throws Exception {
        container = place.replace('_', '-');
        request("PUT", "/shop/" + container + signature + "&restype=container", "");
    }

    @Override
    public Map<String, String> sinkSettings() {
        return Map.of("accountName", "shop", "accessKey", KEY, "containerName", container);
    }

    @Override
    public List<String> read(String place) throws Exception {
        String path = "/shop/" + place.replace('_', '-');
        String list = request("GET", path + signature + "&restype=container&comp=list", "");
        List<String> values = new ArrayList<>();
        for (String name : elements(list, "Name")) {
            String blob = path + "/" + URLEncoder.encode(name, UTF_8);
            if (!blobs.containsKey(blob)) {
                blobs.put(blob, request("GET", blob + signature, ""));
            }
            values.add(blobs.get(blob));
        }
        return values;
    }
}
