// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.helm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;

import io.mortise.connector.testing.TestTools;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The real helm, which knows no cluster but that of {@code kubeconfig} in its directory. */
record Helm(Path directory) {
    static final String CHART =
            Path.of(System.getProperty("mortise.root"), "distribution/helm/mortise").toString();
    static final YAMLMapper YAML = new YAMLMapper();

    /** How a command ended. */
    record Outcome(int code, String said) {}

    /** Runs it, with these values as a file unless they are empty. */
    Outcome attempt(String values, String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(TestTools.program("helm", "kubernetes-helm").toString());
        command.addAll(List.of(words));
        if (!values.isEmpty()) {
            command.add("--values=" + Files.writeString(directory.resolve("values.yaml"), values));
        }
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().clear(); // also of what names the cluster that the tests run in
        builder.environment().put("HOME", directory.toString());
        builder.environment().put("KUBECONFIG", directory.resolve("kubeconfig").toString());
        Process helm = builder.start();
        String said = new String(helm.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Outcome(helm.waitFor(), said);
    }

    /** The same; it must succeed. */
    String run(String values, String... words) throws IOException, InterruptedException {
        Outcome outcome = attempt(values, words);
        assertThat(outcome.code()).as(outcome.said()).isZero();
        return outcome.said();
    }

    /** The objects of the release {@code shop} in the namespace {@code iot}, by KIND/NAME. */
    Map<String, JsonNode> render(String values) throws IOException, InterruptedException {
        return render("shop", values);
    }

    /** The same for another release. */
    Map<String, JsonNode> render(String release, String values)
            throws IOException, InterruptedException {
        String all = run(values, "template", release, CHART, "--namespace=iot");
        Map<String, JsonNode> objects = new LinkedHashMap<>();
        for (JsonNode each : YAML.readerFor(JsonNode.class).<JsonNode>readValues(all).readAll()) {
            objects.put(
                    each.path("kind").asText() + "/" + each.at("/metadata/name").asText(), each);
        }
        return objects;
    }
}
