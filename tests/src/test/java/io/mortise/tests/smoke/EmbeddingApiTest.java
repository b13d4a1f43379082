// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.smoke;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Compares the types that embedding.md calls API with the list of their released members. */
final class EmbeddingApiTest {
    private static final Path ROOT = Path.of(System.getProperty("mortise.root"));
    private static final String KERNEL = "io.mortise.kernel.";
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `(\\w+)` \\| (.*) \\|$");
    private static final Pattern TYPE = Pattern.compile("`(\\w+)`");

    /** The types of which only the listed members are API. */
    private static final Set<String> PARTLY_API = Set.of("plugin.PluginHost", "runtime.JvmMemory");

    @Test
    void noListedMemberHasDisappeared() throws Exception {
        assertThat(listed())
                .as(
                        "applications use these members: restore them, or describe the break in"
                                + " CHANGELOG.md and delete their lines")
                .isNotEmpty()
                .isSubsetOf(members());
    }

    @Test
    void everyMemberIsListed() throws Exception {
        Set<String> unlisted = members();
        unlisted.removeAll(listed());
        unlisted.removeIf(it -> PARTLY_API.contains(it.substring(0, it.indexOf(' '))));

        assertThat(String.join("\n", unlisted)).as("lines to add to embedding-api.txt").isEmpty();
    }

    private static Set<String> listed() throws IOException {
        return Files.readAllLines(ROOT.resolve("tests/src/test/resources/embedding-api.txt"))
                .stream()
                .filter(it -> !it.startsWith("#"))
                .collect(Collectors.toSet());
    }

    /** Returns the public members whose signatures name no internal type, as they are linked. */
    private static Set<String> members() throws Exception {
        List<Class<?>> api = documentedTypes();
        Set<String> lines = new TreeSet<>();
        for (Class<?> type : api) {
            List<Member> members = new ArrayList<>(List.of(type.getConstructors()));
            members.addAll(List.of(type.getMethods()));
            members.addAll(List.of(type.getFields()));
            for (Member member : members) {
                List<Class<?>> signature = signature(member);
                if (inKernel(member.getDeclaringClass())
                        && signature.stream().allMatch(it -> !inKernel(it) || api.contains(it))) {
                    lines.add(name(type) + " " + describe(member, signature));
                }
            }
        }
        return lines;
    }

    private static List<Class<?>> documentedTypes() throws Exception {
        String page = Files.readString(ROOT.resolve("docs/embedding.md"));
        String section = page.substring(page.indexOf("## Which types are API"));
        List<Class<?>> types = new ArrayList<>();
        for (var row : ROW.matcher(section).results().toList()) {
            for (var name : TYPE.matcher(row.group(2)).results().toList()) {
                Class<?> type = Class.forName(KERNEL + row.group(1) + "." + name.group(1));
                assertThat(type).isPublic();
                types.add(type);
                Arrays.stream(type.getClasses()).filter(it -> inKernel(it)).forEach(types::add);
            }
        }
        return types;
    }

    /** Returns the type of the result, followed by the types of the parameters. */
    private static List<Class<?>> signature(Member member) {
        List<Class<?>> types = new ArrayList<>();
        if (member instanceof Method method) {
            types.add(method.getReturnType());
            types.addAll(List.of(method.getParameterTypes()));
        } else if (member instanceof Constructor<?> constructor) {
            types.add(void.class);
            types.addAll(List.of(constructor.getParameterTypes()));
        } else {
            types.add(((Field) member).getType());
        }
        return types;
    }

    private static String describe(Member member, List<Class<?>> signature) {
        String parameters =
                signature.stream()
                        .skip(1)
                        .map(it -> name(it))
                        .collect(Collectors.joining(", ", "(", ")"));
        return (Modifier.isStatic(member.getModifiers()) ? "static " : "")
                + (member instanceof Constructor
                        ? "new"
                        : name(signature.getFirst()) + " " + member.getName())
                + (member instanceof Field ? "" : parameters);
    }

    private static boolean inKernel(Class<?> type) {
        return type.getPackageName().startsWith(KERNEL);
    }

    private static String name(Class<?> type) {
        return type.getTypeName().replace(KERNEL, "").replace("java.lang.", "");
    }
}
