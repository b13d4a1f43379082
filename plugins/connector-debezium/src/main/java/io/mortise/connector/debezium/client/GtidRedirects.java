// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.client;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.util.Map;
import java.util.Set;

/**
 * Redirects two calls in Debezium's classes for MySQL, so that they keep the tags of GTIDs.
 * Debezium creates these classes with {@code new}, so neither a setting nor a subclass can replace
 * them. Each call becomes one of a static method of {@code TaggedGtids}, with the receiver as its
 * argument.
 */
final class GtidRedirects {
    private static final ClassDesc TARGET =
            ClassDesc.of("io.mortise.connector.debezium.binlog.TaggedGtids");

    private static final Set<String> CALLERS =
            Set.of(
                    "io.debezium.connector.mysql.gtid.MySqlGtidSet",
                    "io.debezium.connector.mysql.gtid.MySqlGtidSet$UUIDSet",
                    "io.debezium.connector.mysql.MySqlStreamingChangeEventSource");

    private static final Map<String, String> REPLACEMENTS =
            Map.of(
                    "com/github/shyiko/mysql/binlog/GtidSet$UUIDSet.getUUID", "source",
                    "com/github/shyiko/mysql/binlog/GtidSet.toString", "format");

    private GtidRedirects() {}

    static boolean appliesTo(String className) {
        return CALLERS.contains(className);
    }

    /**
     * Returns a class file with the calls redirected.
     *
     * @param classes supplies the class files of the types that it refers to
     */
    static byte[] apply(byte[] code, ClassLoader classes) {
        var hierarchy =
                ClassHierarchyResolver.defaultResolver()
                        .orElse(ClassHierarchyResolver.ofResourceParsing(classes));
        var files = ClassFile.of(ClassFile.ClassHierarchyResolverOption.of(hierarchy));
        return files.transformClass(
                files.parse(code),
                ClassTransform.transformingMethodBodies(GtidRedirects::redirect));
    }

    private static void redirect(CodeBuilder code, CodeElement element) {
        if (element instanceof InvokeInstruction call) {
            String replacement =
                    REPLACEMENTS.get(
                            call.owner().asInternalName() + "." + call.name().stringValue());
            if (replacement != null) {
                code.invokestatic(
                        TARGET,
                        replacement,
                        call.typeSymbol().insertParameterTypes(0, call.owner().asSymbol()));
                return;
            }
        }
        code.with(element);
    }
}
