// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.opensearch.sink;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.opensearch.mapping.Versions;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The result for one document of a bulk request.
 *
 * @param why the reason why it was not written; empty if it was written or a newer version exists
 */
record BulkItemResult(Kind kind, String why) {
    enum Kind {
        DONE,
        /** A temporary failure. The document is sent again. */
        BUSY,
        /** A permanent failure. The record is rejected. */
        INVALID,
        /** A failure that either the document or the cluster may have caused. */
        UNKNOWN
    }

    private static final int CONFLICT = 409;
    private static final Pattern VERSIONS =
            Pattern.compile("current version \\[(\\d{1,18})] is higher .*provided \\[(\\d{1,18})]");

    /** The types of errors that a document causes. */
    private static final Pattern DOCUMENT_ERROR =
            Pattern.compile(
                    "pars(e|ing)|mapp(er|ing)|x_content|illegal_argument|number_format|script"
                            + "|fail_processor|invalid_index_name|max_bytes_length|class_cast"
                            + "|action_request_validation|timestamp_error");

    /** The types of errors that describe the cluster, an index or a shard. */
    private static final Pattern STATE_ERROR =
            Pattern.compile(
                    "^validation_|cluster_block|index_closed|node|transport|connect|shard|engine|translog|i_o_|timeout|circuit|snapshot");

    /** States of the cluster that are reported as an illegal argument. */
    private static final Pattern CLUSTER_STATE =
            Pattern.compile(
                    "no write index is defined|pipeline with id .* does not exist"
                            + "|Validation Failed: .*shards|only write ops with an op_type");

    /**
     * Classifies an item of a bulk response.
     *
     * @throws RefusedException if no document can be written until an operator intervenes
     */
    static BulkItemResult of(JsonNode item) {
        JsonNode result = item.isEmpty() ? item : item.elements().next();
        int status = result.path("status").asInt();
        if (status < 200) {
            return new BulkItemResult(Kind.BUSY, "the bulk response has no status for a document");
        }
        if (status == CONFLICT && item.has("update")) { // unversioned, so it was not applied
            return new BulkItemResult(Kind.BUSY, "another client is updating the same document");
        }
        JsonNode error = result.path("error");
        String reason = error.path("reason").asText();
        if (status == CONFLICT && isFromOtherPartition(reason)) {
            return new BulkItemResult(
                    Kind.INVALID,
                    "the document has a higher version from another partition or"
                            + " topic; set write.method=upsert if keys move between partitions");
        }
        if (status < 300 || status == CONFLICT || status == 404 && error.isMissingNode()) {
            return new BulkItemResult(Kind.DONE, "");
        }
        String type = error.path("type").asText();
        String why = status + " " + type + ": " + reason;
        JsonNode cause = error.path("caused_by").path("reason");
        if (!cause.isMissingNode()) {
            why += ": " + cause.asText();
        }
        if (status == 429 || status > 500 || STATE_ERROR.matcher(type).find()) {
            return new BulkItemResult(Kind.BUSY, why);
        }
        if (status == 401 || status == 403 || type.equals("index_not_found_exception")) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG, "the cluster refuses the write: " + why);
        }
        if (CLUSTER_STATE.matcher(reason).lookingAt()) {
            return new BulkItemResult(Kind.BUSY, why);
        }
        boolean invalid = status < 500 && DOCUMENT_ERROR.matcher(type).find();
        return new BulkItemResult(invalid ? Kind.INVALID : Kind.UNKNOWN, why);
    }

    private static boolean isFromOtherPartition(String conflict) {
        Matcher versions = VERSIONS.matcher(conflict);
        return versions.find()
                && Versions.differInOrigin(
                        Long.parseLong(versions.group(1)), Long.parseLong(versions.group(2)));
    }
}
