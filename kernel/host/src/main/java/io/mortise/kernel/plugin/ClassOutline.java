// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import org.jspecify.annotations.Nullable;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.List;

/**
 * The supertypes and instantiability of a class, read from its class file without loading it.
 *
 * @param parents the superclass and interfaces, as binary names with slashes
 * @param fault why {@link java.util.ServiceLoader} cannot instantiate it, or null if it can
 */
record ClassOutline(List<String> parents, @Nullable String fault) {
    /**
     * Parses a class file.
     *
     * @throws IllegalArgumentException if the bytes are not a valid class file
     */
    static ClassOutline read(byte[] file) {
        ClassModel model = ClassFile.of().parse(file);
        return new ClassOutline(parents(model), fault(model));
    }

    /** Returns the superclass and the interfaces, as binary names with slashes. */
    static List<String> parents(ClassModel model) {
        var parents = new ArrayList<String>();
        model.superclass().ifPresent(parent -> parents.add(parent.asInternalName()));
        model.interfaces().forEach(parent -> parents.add(parent.asInternalName()));
        return parents;
    }

    /**
     * Returns the classes that a class file refers to, as binary names with slashes.
     *
     * @throws IllegalArgumentException if the bytes are not a valid class file
     */
    static List<String> references(byte[] file) {
        var names = new ArrayList<String>();
        for (PoolEntry entry : ClassFile.of().parse(file).constantPool()) {
            if (entry instanceof ClassEntry type) {
                names.add(type.asInternalName());
            }
        }
        return names;
    }

    /** Returns the package, with dots, of a binary name with slashes. */
    static String packageOf(String name) {
        return name.substring(0, Math.max(0, name.lastIndexOf('/'))).replace('/', '.');
    }

    private static @Nullable String fault(ClassModel model) {
        if (!model.flags().has(AccessFlag.PUBLIC)) {
            return "is not public";
        }
        if (model.flags().has(AccessFlag.ABSTRACT)) {
            return "is abstract or an interface";
        }
        return model.methods().stream().anyMatch(ClassOutline::makes)
                ? null
                : "has no public constructor without arguments";
    }

    private static boolean makes(MethodModel method) {
        return method.methodName().equalsString("<init>")
                && method.methodType().equalsString("()V")
                && method.flags().has(AccessFlag.PUBLIC);
    }
}
