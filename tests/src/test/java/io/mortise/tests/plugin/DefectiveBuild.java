// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_void;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.mortise.tests.distribution.Shipped;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** A copy of a shipped bundle with another version and a defect. */
public final class DefectiveBuild {
    /** The message of the exception that a defective method throws. */
    public static final String DEFECT = "a planted defect";

    private static final String DESCRIPTOR = "META-INF/mortise/plugin.json";

    private final Map<String, byte[]> entries;

    /** Reads a shipped bundle, and gives it a version. */
    public DefectiveBuild(String id, String version) throws IOException {
        this(Shipped.bundle(id), version);
    }

    /** Reads a bundle of this release, and gives it a version. */
    public DefectiveBuild(Path bundle, String version) throws IOException {
        entries = unzip(Files.readAllBytes(bundle));
        entries.compute(
                DESCRIPTOR,
                (_, json) ->
                        new String(json, UTF_8)
                                .replace(System.getProperty("mortise.version"), version)
                                .getBytes(UTF_8));
    }

    private DefectiveBuild(byte[] library) throws IOException {
        entries = unzip(library);
    }

    private static Map<String, byte[]> unzip(byte[] bytes) throws IOException {
        Map<String, byte[]> files = new LinkedHashMap<>();
        try (var jar = new ZipInputStream(new ByteArrayInputStream(bytes))) {
            for (ZipEntry entry = jar.getNextEntry(); entry != null; entry = jar.getNextEntry()) {
                files.put(entry.getName(), jar.readAllBytes());
            }
        }
        return files;
    }

    /**
     * Makes a method in one of the plugin's nested modules, given by its artifact id, always throw.
     */
    public DefectiveBuild throwingIn(String module, String type, String method) throws IOException {
        String path = "lib/%s-%s.jar".formatted(module, System.getProperty("mortise.version"));
        entries.put(
                path,
                new DefectiveBuild(requireNonNull(entries.get(path), path))
                        .throwing(type, method)
                        .zip());
        return this;
    }

    /** Removes a class, given its simple name. */
    public DefectiveBuild without(String type) {
        entries.remove(path(type));
        return this;
    }

    /** Makes a storage provider decline the trial of its upgrades, as those of 0.8.0 do. */
    public DefectiveBuild untested(String provider) {
        var transform =
                ClassTransform.dropping(
                        it ->
                                it instanceof MethodModel method
                                        && method.methodName().equalsString("isSelfContained"));
        entries.compute(
                path(provider),
                (_, file) -> ClassFile.of().transformClass(ClassFile.of().parse(file), transform));
        return this;
    }

    /** Makes a method always throw. */
    public DefectiveBuild throwing(String type, String method) {
        return throwing(type, method, CodeBuilder::iconst_1);
    }

    /**
     * Makes a method throw under a condition.
     *
     * @param condition pushes an int that is not 0 if the call is to fail
     */
    public DefectiveBuild throwing(String type, String method, Consumer<CodeBuilder> condition) {
        var guard =
                new CodeTransform() {
                    @Override
                    public void atStart(CodeBuilder code) {
                        condition.accept(code);
                        code.ifThen(DefectiveBuild::fail);
                    }

                    @Override
                    public void accept(CodeBuilder code, CodeElement element) {
                        code.with(element);
                    }
                };
        var transform =
                ClassTransform.transformingMethodBodies(
                        it -> it.methodName().equalsString(method), guard);
        entries.compute(
                path(type),
                (_, file) -> ClassFile.of().transformClass(ClassFile.of().parse(file), transform));
        return this;
    }

    private static void fail(CodeBuilder code) {
        ClassDesc exception = ClassDesc.of(IllegalStateException.class.getName());
        code.new_(exception)
                .dup()
                .loadConstant(DEFECT)
                .invokespecial(exception, "<init>", MethodTypeDesc.of(CD_void, CD_String))
                .athrow();
    }

    private String path(String type) {
        var paths =
                entries.keySet().stream().filter(it -> it.endsWith("/" + type + ".class")).toList();
        assertThat(paths).as(type).hasSize(1);
        return paths.getFirst();
    }

    /** Writes the jar, and returns its path. */
    public Path writeTo(Path file) throws IOException {
        return Files.write(file, zip());
    }

    private byte[] zip() throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var jar = new ZipOutputStream(bytes)) {
            for (Map.Entry<String, byte[]> entry : entries.entrySet()) {
                jar.putNextEntry(new ZipEntry(entry.getKey()));
                jar.write(entry.getValue());
            }
        }
        return bytes.toByteArray();
    }
}
