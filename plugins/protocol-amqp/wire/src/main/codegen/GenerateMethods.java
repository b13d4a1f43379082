// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Generates the package {@code codec.method} from methods.txt: a record for each method, and {@code
 * Methods}, which decodes them. The build runs it as a single source file in Maven's JVM.
 *
 * <p>A codec that interprets the table at run time would represent each method as a list of boxed
 * values, with names that the compiler cannot check. Tables, long strings, properties and frames
 * have more complex rules and are not generated. An IDE sees the records after the first {@code
 * generate-sources}.
 */
final class GenerateMethods {
    private static final String PACKAGE = "io.mortise.protocol.amqp.codec.method";
    private static final String NOTICE =
            "// Generated from src/main/codegen/methods.txt; changes are lost.\n";

    private record Field(String type, String name) {
        String javaType() {
            return switch (type) {
                case "bit" -> "boolean";
                case "octet", "short" -> "int";
                case "long", "longlong" -> "long";
                case "shortstr" -> "String";
                case "longstr" -> "LongString";
                case "table" -> "FieldTable";
                default -> throw new IllegalArgumentException("type " + type);
            };
        }

        String read() {
            return switch (type) {
                case "octet" -> "in.readUnsignedByte()";
                case "short" -> "in.readUnsignedShort()";
                case "long" -> "in.readUnsignedInt()";
                case "longlong" -> "in.readLong()";
                case "shortstr" -> "strings.read(in)";
                case "longstr" -> "LongString.read(in)";
                case "table" -> "FieldTable.read(in)";
                default -> throw new IllegalArgumentException("type " + type);
            };
        }

        String write() {
            return switch (type) {
                case "octet" -> "out.writeByte(" + name + ")";
                case "short" -> "out.writeShort(" + name + ")";
                case "long" -> "out.writeInt((int) " + name + ")";
                case "longlong" -> "out.writeLong(" + name + ")";
                case "shortstr" -> "ShortStrings.write(" + name + ", out)";
                case "longstr", "table" -> name + ".write(out)";
                default -> throw new IllegalArgumentException("type " + type);
            };
        }

        boolean isBit() {
            return type.equals("bit");
        }
    }

    private record Method(
            int classId,
            int id,
            String wireName,
            String javaName,
            boolean content,
            List<Field> fields) {
        int code() {
            return classId << 16 | id;
        }
    }

    public static void main(String[] arguments) throws IOException {
        Path target = Path.of(arguments[1]).resolve(PACKAGE.replace('.', '/'));
        List<Method> methods = parse(Files.readAllLines(Path.of(arguments[0])));
        Files.createDirectories(target);
        for (Method method : methods) {
            write(target, method.javaName(), record(method));
        }
        write(target, "Method", contract(methods));
        write(target, "Methods", reader(methods));
        write(target, "package-info", packageInfo());
    }

    /** Writes a file only if its content has changed, to avoid recompilation. */
    private static void write(Path target, String name, String text) throws IOException {
        Path file = target.resolve(name + ".java");
        if (!Files.exists(file) || !Files.readString(file).equals(text)) {
            Files.writeString(file, text);
        }
    }

    private static List<Method> parse(List<String> lines) {
        List<Method> methods = new ArrayList<>();
        int classId = 0;
        String className = "";
        for (String line : lines) {
            String[] words = line.trim().split("\\s+");
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            if (words[0].equals("class")) {
                classId = Integer.parseInt(words[1]);
                className = words[2];
            } else {
                methods.add(method(classId, className, words));
            }
        }
        return methods;
    }

    private static Method method(int classId, String className, String[] words) {
        boolean content = words.length > 2 && words[2].equals("content");
        List<Field> fields = new ArrayList<>();
        for (int i = content ? 3 : 2; i < words.length; i++) {
            String[] parts = words[i].split(":");
            fields.add(new Field(parts[0], parts[1]));
        }
        String javaName = camel(className + "-" + words[1]);
        String wireName = className + "." + words[1];
        return new Method(classId, Integer.parseInt(words[0]), wireName, javaName, content, fields);
    }

    private static String camel(String name) {
        StringBuilder camel = new StringBuilder();
        for (String part : name.split("-")) {
            camel.append(Character.toUpperCase(part.charAt(0))).append(part.substring(1));
        }
        return camel.toString();
    }

    private static String record(Method method) {
        StringBuilder components = new StringBuilder();
        for (Field field : method.fields()) {
            components.append(components.length() == 0 ? "" : ", ");
            components.append(field.javaType()).append(' ').append(field.name());
        }
        StringBuilder text = new StringBuilder(NOTICE).append("package " + PACKAGE + ";\n\n");
        imports(method, text);
        text.append("/** {@code " + method.wireName() + "}. */\n");
        text.append("public record " + method.javaName() + "(" + components + ")");
        text.append(" implements Method {\n");
        text.append("    public static final int CODE = " + method.code() + ";\n\n");
        answer(text, "int code()", "CODE");
        answer(text, "String wireName()", "\"" + method.wireName() + "\"");
        answer(text, "boolean hasContent()", String.valueOf(method.content()));
        readMethod(method, text);
        writeMethod(method, text);
        return text.append("}\n").toString();
    }

    private static void imports(Method method, StringBuilder text) {
        for (String type : List.of("FieldTable", "LongString")) {
            if (method.fields().stream().anyMatch(field -> field.javaType().equals(type))) {
                text.append("import io.mortise.protocol.amqp.codec." + type + ";\n");
            }
        }
        text.append("import io.mortise.protocol.amqp.codec.ShortStrings;\n");
        text.append("import io.netty.buffer.ByteBuf;\n\n");
    }

    private static void answer(StringBuilder text, String signature, String value) {
        text.append("    @Override\n    public " + signature + " {\n");
        text.append("        return " + value + ";\n    }\n\n");
    }

    private static void readMethod(Method method, StringBuilder text) {
        text.append(
                "    static " + method.javaName() + " read(ByteBuf in, ShortStrings strings) {\n");
        StringBuilder values = new StringBuilder();
        int bit = 0;
        int octets = 0;
        for (Field field : method.fields()) {
            if (field.isBit()) {
                if (bit % 8 == 0) {
                    text.append("        int bits" + ++octets + " = in.readByte();\n");
                }
                int mask = 1 << bit++ % 8;
                line(text, field, "(bits" + octets + " & " + mask + ") != 0");
            } else {
                bit = 0;
                line(text, field, field.read());
            }
            values.append(values.length() == 0 ? "" : ", ").append(field.name());
        }
        text.append("        return new " + method.javaName() + "(" + values + ");\n    }\n\n");
    }

    private static void line(StringBuilder text, Field field, String value) {
        text.append("        " + field.javaType() + " " + field.name() + " = " + value + ";\n");
    }

    private static void writeMethod(Method method, StringBuilder text) {
        text.append("    @Override\n    public void write(ByteBuf out) {\n");
        text.append("        out.writeInt(CODE);\n");
        List<Field> fields = method.fields();
        for (int i = 0; i < fields.size(); i++) {
            if (!fields.get(i).isBit()) {
                text.append("        " + fields.get(i).write() + ";\n");
                continue;
            }
            StringBuilder octet = new StringBuilder();
            int bit = 0;
            for (; i < fields.size() && fields.get(i).isBit() && bit < 8; i++, bit++) {
                octet.append(bit == 0 ? "" : " | ");
                octet.append("(" + fields.get(i).name() + " ? " + (1 << bit) + " : 0)");
            }
            i--;
            text.append("        out.writeByte(" + octet + ");\n");
        }
        text.append("    }\n");
    }

    private static String contract(List<Method> methods) {
        StringBuilder permitted = new StringBuilder();
        for (Method method : methods) {
            permitted.append(permitted.length() == 0 ? "" : ", ").append(method.javaName());
        }
        return NOTICE
                + "package "
                + PACKAGE
                + ";\n\nimport io.netty.buffer.ByteBuf;\n\n"
                + "/** A method of AMQP 0-9-1. */\n"
                + "public sealed interface Method permits "
                + permitted
                + " {\n"
                + "    /** The class id in the upper 16 bits, the method id in the lower. */\n"
                + "    int code();\n\n"
                + "    /** The name in the specification: {@code queue.declare}. */\n"
                + "    String wireName();\n\n"
                + "    /** Whether a content header and a body follow. */\n"
                + "    boolean hasContent();\n\n"
                + "    /** Appends a method frame's payload. */\n"
                + "    void write(ByteBuf out);\n"
                + "}\n";
    }

    private static String reader(List<Method> methods) {
        StringBuilder text = new StringBuilder(NOTICE).append("package " + PACKAGE + ";\n\n");
        text.append("import io.mortise.protocol.amqp.codec.ShortStrings;\n");
        text.append("import io.netty.buffer.ByteBuf;\n\n");
        text.append("import org.jspecify.annotations.Nullable;\n\n");
        text.append("/** Reads methods. */\npublic final class Methods {\n");
        text.append("    private Methods() {}\n\n");
        text.append(
                "    /** The method of that code, whose fields begin at the reader index; null if"
                        + " there is none. */\n");
        text.append(
                "    public static @Nullable Method read(int code, ByteBuf in, ShortStrings"
                        + " strings) {\n");
        text.append("        return switch (code) {\n");
        for (Method method : methods) {
            String name = method.javaName();
            text.append("            case " + name + ".CODE -> " + name + ".read(in, strings);\n");
        }
        return text.append("            default -> null;\n        };\n    }\n}\n").toString();
    }

    private static String packageInfo() {
        return NOTICE
                + "/** The methods of AMQP 0-9-1, a record each. */\n"
                + "@NullMarked\npackage "
                + PACKAGE
                + ";\n\nimport org.jspecify.annotations.NullMarked;\n";
    }
}
