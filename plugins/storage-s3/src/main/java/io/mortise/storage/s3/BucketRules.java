// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.s3;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.ExpirationStatus;
import software.amazon.awssdk.services.s3.model.LifecycleRule;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Finds the rules of a bucket that work against the broker. Reading them is an optional permission.
 */
final class BucketRules {
    private static final Logger LOG = LoggerFactory.getLogger(BucketRules.class);
    private static final Set<String> ARCHIVES = Set.of("GLACIER", "DEEP_ARCHIVE");

    private BucketRules() {}

    static List<String> warnings(S3Client client, String bucket, String folder) {
        List<String> warnings = new ArrayList<>();
        List<LifecycleRule> rules =
                orElse(
                                () ->
                                        client.getBucketLifecycleConfiguration(
                                                        it -> it.bucket(bucket))
                                                .rules(),
                                List.<LifecycleRule>of())
                        .stream()
                        .filter(
                                it ->
                                        it.status() == ExpirationStatus.ENABLED
                                                && covers(prefix(it), folder))
                        .toList();
        for (LifecycleRule rule : rules) {
            boolean expires =
                    rule.expiration() != null
                            && (rule.expiration().days() != null
                                    || rule.expiration().date() != null);
            if (expires
                    || rule.transitions().stream()
                            .anyMatch(it -> ARCHIVES.contains(it.storageClassAsString()))) {
                warnings.add(
                        "the lifecycle rule '%s' of bucket '%s' may %s objects that the broker needs. Remove it"
                                .formatted(rule.id(), bucket, expires ? "delete" : "archive"));
            }
        }
        if (orElse(
                        () ->
                                client.getBucketVersioning(it -> it.bucket(bucket)).status()
                                        == BucketVersioningStatus.ENABLED,
                        false)
                && rules.stream().allMatch(it -> it.noncurrentVersionExpiration() == null)) {
            warnings.add(
                    "bucket '%s' is versioned, so it keeps deleted records. Add a lifecycle rule that expires noncurrent versions"
                            .formatted(bucket));
        }
        return warnings;
    }

    private static boolean covers(String prefix, String folder) {
        return Stream.of("logs/", "epochs/", "backups/")
                .map(it -> folder + it)
                .anyMatch(it -> it.startsWith(prefix) || prefix.startsWith(it));
    }

    @SuppressWarnings("deprecation") // Older rules have a prefix and no filter.
    private static String prefix(LifecycleRule rule) {
        var filter = rule.filter();
        return Objects.requireNonNullElse(
                filter == null
                        ? rule.prefix()
                        : filter.and() == null ? filter.prefix() : filter.and().prefix(),
                "");
    }

    private static <T> T orElse(Supplier<T> request, T fallback) {
        try {
            return request.get();
        } catch (SdkException e) {
            LOG.debug("The bucket has no such setting, or it cannot be read", e);
            return fallback;
        }
    }
}
