// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.manifest.client.AdminApi;
import io.mortise.manifest.client.ApiException;

import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.Yaml;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** One tenant's resources as a manifest, with {@code ${env:...}} references in place of secrets. */
public final class Export {
    private final ObjectNode document;
    private final List<String> warnings;
    private final List<String> omittedRestrictions;

    private Export(ObjectNode document, List<String> warnings, List<String> omittedRestrictions) {
        this.omittedRestrictions = omittedRestrictions;
        this.document = document;
        this.warnings = warnings;
    }

    /**
     * Reads the resources that the caller may see. Blocks.
     *
     * @param tenant the tenant, or null for the caller's
     * @param prefix the start of the names to export; empty for all
     * @throws ApiException if the broker cannot be read, or does not show all of a resource
     */
    public static Export of(AdminApi api, @Nullable String tenant, String prefix) {
        Caller caller = Caller.of(api);
        var scope = new TenantApi(api, tenant == null ? caller.tenant() : tenant, _ -> {});
        ObjectNode document = JsonNodeFactory.instance.objectNode().put("tenant", scope.tenant());
        if (!prefix.isEmpty()) {
            document.put("prefix", prefix);
        }
        List<String> warnings = new ArrayList<>();
        String unavailable = TopologyKind.whyUnavailable(scope);
        if (unavailable != null) {
            warnings.add(
                    "AMQP's exchanges, queues, bindings and policies are not exported: "
                            + unavailable);
        }
        List<String> omitted = new ArrayList<>();
        // A section that cannot be read is left out, because an empty one would prune its kind.
        for (Kind kind : Kinds.ALL) {
            try {
                if (unavailable == null || !(kind instanceof TopologyKind)) {
                    List<ObjectNode> resources = kind.export(scope, prefix);
                    document.putArray(kind.section()).addAll(resources);
                }
            } catch (ApiException refused) {
                // These two need a right on the broker, which the owner of a few topics lacks.
                boolean lacksRight =
                        refused.status() == 403
                                && (kind instanceof PolicyKind || kind instanceof TenantKind);
                if (!lacksRight
                        && !(kind instanceof SubjectKind && SubjectKind.isOmittedAfter(refused))) {
                    throw refused;
                }
                warnings.add(kind.section() + " are not exported: " + refused.getMessage());
                if (!lacksRight) {
                    omitted.add(kind.section() + ": " + refused.getMessage());
                }
            }
        }
        if (document.path(SubjectKind.INSTANCE.section()).isEmpty()) {
            document.remove(SubjectKind.INSTANCE.section());
        }
        List<String> partial =
                partialSections(scope, caller).stream().filter(document::has).toList();
        if (!partial.isEmpty()) {
            partial.stream().filter(it -> document.path(it).isEmpty()).forEach(document::remove);
            if (partial.stream().anyMatch(document::has)) {
                document.put("partial", true);
            }
            warnings.add(
                    "this export has only those %s that user '%s' may describe"
                            .formatted(String.join(", ", partial), caller.user()));
        }
        if (document.path(TenantKind.INSTANCE.section()).isEmpty()) {
            document.remove(TenantKind.INSTANCE.section());
        }
        Omissions omissions = Omissions.of(scope, tenant != null, prefix);
        warnings.addAll(omissions.warnings());
        omitted.addAll(omissions.restrictions());
        return new Export(document, List.copyOf(warnings), List.copyOf(omitted));
    }

    /** Returns the sections whose lists the broker may have filtered, which it does silently. */
    private static List<String> partialSections(TenantApi scope, Caller caller) {
        if (caller.owner()) {
            return List.of();
        }
        if (caller.hasRole()
                && caller.tenant().equals(scope.tenant())
                && StoredRule.all(scope).stream().noneMatch(it -> it.mayHideFrom(caller.user()))) {
            // Rules about connectors count only in the default tenant.
            return scope.tenant().equals("default")
                    ? List.of()
                    : List.of(ConnectorKind.INSTANCE.section());
        }
        return Kinds.ALL.stream()
                .filter(it -> !(it instanceof PolicyKind || it instanceof TenantKind))
                .map(Kind::section)
                .toList();
    }

    /** Returns this export without the references to users' secrets, which an apply then keeps. */
    public Export withoutPasswords() {
        ObjectNode copy = document.deepCopy();
        for (JsonNode user : copy.path(UserKind.INSTANCE.section())) {
            ((ObjectNode) user).remove(List.of("password", "credential", "signingSecret"));
        }
        return new Export(copy, warnings, omittedRestrictions);
    }

    /**
     * Returns this export with the field {@code prefix: ''}, so that it cannot prune. Use it if the
     * user has given an empty prefix: a file that was meant for one prefix would otherwise delete
     * whatever is later created elsewhere in the tenant.
     *
     * @throws IllegalStateException if this export has a prefix
     */
    public Export withEmptyPrefix() {
        if (document.has("prefix")) {
            throw new IllegalStateException("the export already has a prefix");
        }
        ObjectNode copy = JsonNodeFactory.instance.objectNode();
        copy.set("tenant", document.get("tenant"));
        copy.put("prefix", "").setAll(document);
        List<String> extended = new ArrayList<>(warnings);
        extended.addFirst(
                "the prefix is empty, so this export has the whole tenant and cannot be applied"
                        + " with --prune. To prune the whole tenant, export without --prefix");
        return new Export(copy, List.copyOf(extended), omittedRestrictions);
    }

    /** Returns what the export lacks, and why. Show it to the user. */
    public List<String> warnings() {
        return warnings;
    }

    /**
     * Returns the restrictions and schemas that a broker would lack if it were set up from this
     * export.
     */
    public List<String> omittedRestrictions() {
        return omittedRestrictions;
    }

    /** Returns the document, as {@link Manifest#of} reads it. */
    public JsonNode toJson() {
        return document.deepCopy();
    }

    /**
     * Returns the document as ASCII text, which is safe for any terminal and encoding. The warnings
     * are comments at its start. {@link Manifest#parse} refuses the text if its end is missing.
     */
    public String toYaml() {
        var options = new DumperOptions();
        options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
        options.setIndicatorIndent(2);
        options.setIndentWithIndicator(true);
        options.setSplitLines(false);
        options.setAllowUnicode(false);
        options.setNonPrintableStyle(DumperOptions.NonPrintableStyle.ESCAPE);
        return warnings.stream()
                        .map(it -> "# " + it.replaceAll("[^ -~]", "?") + "\n")
                        .collect(Collectors.joining())
                + EndMark.around(
                        new Yaml(options)
                                .dump(new ObjectMapper().convertValue(document, Map.class)));
    }
}
