// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.compatibility;

import java.io.IOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists the types and members on which a plugin's source or class files can depend. It covers what
 * bnd's baseline does not: record components, checked exceptions, sealed types and closed enums.
 */
final class SpiScanner {
    private static final String SPI = "io.mortise.spi.";
    private static final String PROVIDER_TYPE = "Lorg/osgi/annotation/versioning/ProviderType;";

    /** The enums whose Javadoc announces further constants. Plugins may switch over all others. */
    private static final Set<String> OPEN_ENUMS =
            Set.of(
                    SPI + "Reason",
                    SPI + "connector.FieldType$Kind",
                    SPI + "connector.Guarantee",
                    SPI + "security.Operation",
                    SPI + "security.ResourceType",
                    SPI + "security.ScramMechanism");

    private final Inventory inventory = new Inventory();

    private SpiScanner() {}

    /** Scans a jar or a folder of classes. */
    static Inventory scan(Path classes) throws IOException, ClassNotFoundException {
        var scanner = new SpiScanner();
        try (var loader =
                        new URLClassLoader(
                                new URL[] {classes.toUri().toURL()}, new HidingLoader(SPI));
                FileSystem jar =
                        Files.isDirectory(classes) ? null : FileSystems.newFileSystem(classes);
                Stream<Path> files = Files.walk(jar == null ? classes : jar.getPath("/"))) {
            for (Path file : files.filter(it -> it.toString().endsWith(".class")).toList()) {
                ClassModel model = ClassFile.of().parse(file);
                Class<?> type =
                        loader.loadClass(model.thisClass().asInternalName().replace('/', '.'));
                if (isVisible(type)) {
                    scanner.addType(type);
                    scanner.addFields(type, model);
                    scanner.addMethods(type, !type.isSealed() && !isProviderType(model));
                }
            }
        }
        return scanner.inventory;
    }

    private void addType(Class<?> type) {
        String name = type.getName();
        // An enum is sealed or final depending on whether a constant has a body.
        inventory.add(name, type.isEnum() ? "enum" : type.toGenericString());
        Stream.concat(
                        Stream.ofNullable(type.getGenericSuperclass()),
                        Stream.of(type.getGenericInterfaces()))
                .filter(it -> !it.equals(Object.class))
                .forEach(it -> inventory.add(name + " extends " + it.getTypeName()));
        if (type.isRecord()) {
            inventory.add(name + " components", Arrays.toString(type.getRecordComponents()));
        } else if (type.isEnum() && !OPEN_ENUMS.contains(name)) {
            inventory.add(
                    name + " constants",
                    Stream.of(type.getFields())
                            .filter(Field::isEnumConstant)
                            .map(Field::getName)
                            .sorted()
                            .toList()
                            .toString());
        } else if (type.isSealed() && !type.isEnum()) {
            inventory.add(
                    name + " permits",
                    names(type.getPermittedSubclasses()).sorted().toList().toString());
        }
    }

    private void addFields(Class<?> type, ClassModel model) {
        for (Field field : type.getDeclaredFields()) {
            if (isVisible(field.getModifiers())) {
                inventory.add(type.getName() + "." + field.getName(), field.toGenericString());
            }
        }
        // The compiler copies the value of a constant into the plugin.
        for (var field : model.fields()) {
            if (isVisible(field.flags().flagsMask())) {
                field.findAttribute(Attributes.constantValue())
                        .ifPresent(
                                it ->
                                        inventory.add(
                                                type.getName()
                                                        + "."
                                                        + field.fieldName().stringValue()
                                                        + " value",
                                                String.valueOf(it.constant().constantValue())));
            }
        }
    }

    private void addMethods(Class<?> type, boolean implementedByPlugins) {
        for (Constructor<?> constructor : type.getDeclaredConstructors()) {
            if (isVisible(constructor.getModifiers())) {
                inventory.add(
                        type.getName() + parameters(constructor), constructor.toGenericString());
            }
        }
        if (implementedByPlugins && type.isInterface()) {
            inventory.add(type.getName() + " may be implemented");
        }
        for (Method method :
                Stream.concat(Stream.of(type.getMethods()), Stream.of(type.getDeclaredMethods()))
                        .toList()) {
            if (method.isSynthetic() || !isVisible(method.getModifiers())) {
                continue;
            }
            String signature = method.getName() + parameters(method);
            inventory.add(type.getName() + "." + signature, describe(type, method));
            if (implementedByPlugins && Modifier.isAbstract(method.getModifiers())) {
                inventory.require(type.getName(), signature);
            }
        }
    }

    /** Omits the declaring type and whether there is a body, since both may change. */
    private static String describe(Class<?> type, Method method) {
        int relevant = Modifier.PUBLIC | Modifier.STATIC | (type.isRecord() ? 0 : Modifier.FINAL);
        return "%s %s%s, bounds %s, throws %s"
                .formatted(
                        Modifier.toString(method.getModifiers() & relevant),
                        method.getGenericReturnType().getTypeName(),
                        method.isVarArgs() ? ", varargs" : "",
                        Stream.of(method.getTypeParameters())
                                .flatMap(it -> names(it.getBounds()))
                                .toList(),
                        names(method.getGenericExceptionTypes()).sorted().toList());
    }

    private static String parameters(Executable executable) {
        return names(executable.getGenericParameterTypes())
                .collect(Collectors.joining(", ", "(", ")"));
    }

    private static Stream<String> names(Type[] types) {
        return Stream.of(types).map(Type::getTypeName);
    }

    private static boolean isProviderType(ClassModel model) {
        return model.findAttribute(Attributes.runtimeInvisibleAnnotations()).stream()
                .flatMap(it -> it.annotations().stream())
                .anyMatch(it -> it.className().equalsString(PROVIDER_TYPE));
    }

    private static boolean isVisible(Class<?> type) {
        return isVisible(type.getModifiers())
                && (type.getEnclosingClass() == null || isVisible(type.getEnclosingClass()));
    }

    private static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }
}
