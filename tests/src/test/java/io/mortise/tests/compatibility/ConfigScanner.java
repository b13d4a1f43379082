// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.compatibility;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;

import io.mortise.kernel.config.BrokerConfigReader;
import io.mortise.kernel.config.ConfigException;
import io.mortise.kernel.config.EventLoops;

import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Lists the keys that the reader of mortise.yaml accepts, and the defaults that it fills in. */
final class ConfigScanner {
    private static final YAMLMapper YAML = new YAMLMapper();
    private static final String UNKNOWN_KEY = "z".repeat(40);
    private static final String KNOWN_KEYS = "; known here: ";

    /** Has each optional section, with only its required settings. */
    static final String MEMBER =
            """
            cluster: {peers: ['0@127.0.0.1:9100', '1@127.0.0.1:9200', '2@127.0.0.1:9300']}
            listeners:
              admin: {port: 8080}
              mqtt:
                tls: {certificate: /c, key: /k, clients: /a, login: {}}
                websocket: {}
                proxyProtocol: {from: [127.0.0.1]}
            """;

    static final String BROKER_NODE =
            """
            roles: [broker]
            cluster: {meta: ['0@127.0.0.1:9100', '1@127.0.0.1:9200', '2@127.0.0.1:9300']}
            """;

    static final String JOURNAL_NODE =
            """
            roles: [journal]
            cluster:
              group: 1
              peers: ['0@127.0.0.1:9400', '1@127.0.0.1:9500', '2@127.0.0.1:9600']
              meta: ['0@127.0.0.1:9100', '1@127.0.0.1:9200', '2@127.0.0.1:9300']
            """;

    private ConfigScanner() {}

    static void add(Inventory inventory, String name, String example)
            throws IOException, ConfigException, ReflectiveOperationException {
        addKeys(inventory, YAML.readTree(example), "");
        addValues(inventory, name, BrokerConfigReader.read("mortise.yaml", example));
    }

    /** The refusal of an unknown key lists the keys of its section. */
    private static void addKeys(Inventory inventory, JsonNode example, String section)
            throws IOException {
        if (example.at(section).isValueNode() || example.at(section).isArray()) {
            return;
        }
        JsonNode probe = example.deepCopy();
        probe.withObject(JsonPointer.compile(section)).put(UNKNOWN_KEY, 1);
        String[] refusal = refusal(probe).split(KNOWN_KEYS, 2);
        Set<String> keys =
                new TreeSet<>(
                        refusal.length == 2 ? List.of(refusal[1].split(", ", -1)) : List.of());
        example.at(section).forEachEntry((key, _) -> keys.add(key));
        for (String key : keys) {
            inventory.add("mortise.yaml " + (section + "/" + key).substring(1).replace('/', '.'));
            addKeys(inventory, example, section + "/" + key);
        }
    }

    private static String refusal(JsonNode config) throws IOException {
        try {
            BrokerConfigReader.read("mortise.yaml", YAML.writeValueAsString(config));
            return "";
        } catch (ConfigException refusal) {
            return refusal.getMessage();
        }
    }

    private static void addValues(Inventory inventory, String name, Object value)
            throws ReflectiveOperationException {
        if (value instanceof Record) {
            for (RecordComponent component : value.getClass().getRecordComponents()) {
                addValues(
                        inventory,
                        name + "." + component.getName(),
                        component.getAccessor().invoke(value));
            }
        } else if (value instanceof Map<?, ?> map && !map.isEmpty()) {
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                addValues(inventory, name + "." + entry.getKey(), entry.getValue());
            }
        } else if (name.endsWith(".eventLoops") && value.equals(EventLoops.ofThisProcess())) {
            inventory.add(name, "by the cores and the heap");
        } else if (!String.valueOf(value).startsWith("mortise.yaml")) { // A position in the file.
            inventory.add(name, String.valueOf(value));
        }
    }
}
