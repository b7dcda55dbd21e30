import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.objectweb.asm.AnnotationVisitor;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.RecordComponentVisitor;
import org.objectweb.asm.TypePath;

/**
 * Writes the contents of the slim jar: those of the library's jars, without the optional parts, and without the attributes of internal classes
 * that only compilers and debuggers read. It changes no instruction and no visible name.
 */
public final class SlimClasses {
    private static final Pattern OMITTED = Pattern.compile(String.join(
            "|",
            "banyan/shaded/org/.*",
            "dev/banyan/overlay/files/fetch/origin/(ApacheTransport|RedirectChain|RangeRequests|ParallelBody).*",
            "banyan/shaded/com/fasterxml/jackson/module/scala/.*",
            "META-INF/MANIFEST.MF",
            "META-INF/maven/(?!com.fasterxml.*properties).*",
            "META-INF/maven/.*jackson-module-scala.*"));

    private static final Pattern API = Pattern.compile("dev/banyan/overlay/[^/]*");
    private static final Pattern CLASS_NAME = Pattern.compile("(dev[./]banyan|banyan[./]shaded)([./][\\w$]+)+");

    /** Occurs in the constant pool of a class whose members a codec may read by reflection. */
    private static final Pattern BOUND = Pattern.compile("java/lang/Record|com/fasterxml/jackson");

    private static final int UTF8_TAG = 1;
    private static final int FIELD_TAG = 9;
    private static final int INTERFACE_METHOD_TAG = 11;

    private SlimClasses() {}

    /** Takes the output directory, the tree builder's jar and the overlay's jar. */
    public static void main(String[] arguments) throws IOException {
        Path output = Path.of(arguments[0]);
        delete(output);
        Map<String, byte[]> classes = new TreeMap<>();
        Deque<String> used = new ArrayDeque<>();
        for (String jar : List.of(arguments).subList(1, arguments.length)) {
            try (ZipFile zip = new ZipFile(jar)) {
                for (ZipEntry entry : Collections.list(zip.entries())) {
                    String name = entry.getName();
                    if (entry.isDirectory() || OMITTED.matcher(name).matches()) {
                        continue;
                    }
                    byte[] content = zip.getInputStream(entry).readAllBytes();
                    if (name.endsWith(".class")) {
                        classes.put(name, content);
                    } else {
                        String text = new String(content, StandardCharsets.UTF_8);
                        writeResource(output, name, name.endsWith(".conf") ? withoutComments(text) : content);
                        used.addAll(classesNamedIn(text));
                    }
                }
            }
        }
        classes.keySet().stream().filter(API.asMatchPredicate()).forEach(used::add);
        writeReachable(output, classes, used);
    }

    /** Omits the classes that neither a resource nor a written class names, such as those that only the server uses. */
    private static void writeReachable(Path output, Map<String, byte[]> classes, Deque<String> used)
            throws IOException {
        while (!used.isEmpty()) {
            String name = used.remove();
            byte[] original = classes.remove(name);
            if (original != null) {
                byte[] content =
                        sortConstants(API.matcher(name).matches() ? withoutLocalVariables(original) : strip(original));
                Files.write(create(output, name), content);
                used.addAll(classesNamedIn(String.join(" ", strings(content))));
            }
        }
    }

    /** Keeps the line numbers, which error messages cite. */
    private static byte[] withoutComments(String settings) {
        return settings.replaceAll("(?m)^ *#.*", "").getBytes(StandardCharsets.UTF_8);
    }

    private static List<String> classesNamedIn(String text) {
        return CLASS_NAME
                .matcher(text)
                .results()
                .map(name -> name.group().replace('.', '/') + ".class")
                .toList();
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(Files.createDirectories(directory))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private static Path create(Path output, String name) throws IOException {
        Files.createDirectories(output.resolve(name).getParent());
        return output.resolve(name);
    }

    /** Both jars have a licence and a notice. The first ones stay, because the overlay's notice covers only omitted libraries. */
    private static void writeResource(Path output, String name, byte[] content) throws IOException {
        Path file = create(output, name);
        if (name.equals("reference.conf")) {
            Files.write(file, content, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } else if (!Files.exists(file) || !name.matches("META-INF/(LICENSE|NOTICE)")) {
            Files.write(file, content, StandardOpenOption.CREATE_NEW);
        }
    }

    /** Returns the strings of a class's constant pool, sorted. */
    private static Set<String> strings(byte[] type) throws IOException {
        ClassReader reader = new ClassReader(type);
        Set<String> strings = new TreeSet<>();
        for (int i = 1; i < reader.getItemCount(); i++) {
            int offset = reader.getItem(i);
            if (offset > 0 && type[offset - 1] == UTF8_TAG) {
                strings.add(
                        new DataInputStream(new ByteArrayInputStream(type, offset, type.length - offset)).readUTF());
            }
        }
        return strings;
    }

    /** The classes of the API keep their line numbers, parameter names and annotations. */
    private static byte[] withoutLocalVariables(byte[] original) {
        ClassWriter stripped = new ClassWriter(0);
        ClassVisitor stripper = new ClassVisitor(Opcodes.ASM9, stripped) {
            @Override
            public MethodVisitor visitMethod(
                    int access, String name, String descriptor, String signature, String[] exceptions) {
                return new MethodVisitor(api, super.visitMethod(access, name, descriptor, signature, exceptions)) {
                    @Override
                    public void visitLocalVariable(
                            String variable, String type, String generic, Label start, Label end, int index) {}
                };
            }
        };
        new ClassReader(original).accept(stripper, 0);
        return stripped.toByteArray();
    }

    private static byte[] strip(byte[] original) throws IOException {
        ClassWriter stripped = new ClassWriter(0);
        boolean bound = strings(original).stream().anyMatch(BOUND.asPredicate());
        new ClassReader(original).accept(new Stripper(bound, stripped), 0);
        return stripped.toByteArray();
    }

    /** Sorts the constant pool of a class, because similar neighbours compress better. */
    private static byte[] sortConstants(byte[] type) throws IOException {
        ClassWriter sorted = new ClassWriter(0);
        // Class names and descriptors come first, and then the other strings.
        strings(type).stream()
                .sorted(Comparator.comparing(text -> !text.contains("/")))
                .forEach(sorted::newUTF8);
        Collection<Member> members = members(type);
        members.forEach(member -> sorted.newClass(member.owner()));
        members.forEach(member -> sorted.newNameType(member.name(), member.descriptor()));
        for (Member member : members) {
            if (member.tag() == FIELD_TAG) {
                sorted.newField(member.owner(), member.name(), member.descriptor());
            } else {
                sorted.newMethod(
                        member.owner(), member.name(), member.descriptor(), member.tag() == INTERFACE_METHOD_TAG);
            }
        }
        new ClassReader(type).accept(sorted, 0);
        return sorted.toByteArray();
    }

    /** A constant pool's reference to a field or method. */
    private record Member(int tag, String owner, String name, String descriptor) {}

    private static Collection<Member> members(byte[] type) {
        ClassReader reader = new ClassReader(type);
        char[] buffer = new char[reader.getMaxStringLength()];
        Map<String, Member> members = new TreeMap<>();
        for (int i = 1; i < reader.getItemCount(); i++) {
            int offset = reader.getItem(i);
            int tag = offset > 0 ? type[offset - 1] : 0;
            if (tag >= FIELD_TAG && tag <= INTERFACE_METHOD_TAG) {
                int nameAndType = reader.getItem(reader.readUnsignedShort(offset + 2));
                Member member = new Member(
                        tag,
                        reader.readClass(offset, buffer),
                        reader.readUTF8(nameAndType, buffer),
                        reader.readUTF8(nameAndType + 2, buffer));
                members.put(tag + " " + member.owner() + " " + member.name() + " " + member.descriptor(), member);
            }
        }
        return members.values();
    }

    /** Keeps what the codecs read by reflection: annotations other than those of nullness, nesting, and the generic types of fields, constructors and accessors of bound classes. */
    private static final class Stripper extends ClassVisitor {
        private static final int PRIVATE_OR_STATIC = Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC;

        private final boolean bound;
        private String self = "";
        private boolean isRecord;

        Stripper(boolean bound, ClassVisitor writer) {
            super(Opcodes.ASM9, writer);
            this.bound = bound;
        }

        @Override
        public void visit(int version, int access, String name, String signature, String parent, String[] interfaces) {
            self = name;
            isRecord = parent.equals("java/lang/Record");
            super.visit(version, access, name, signature, parent, interfaces);
        }

        @Override
        public void visitSource(String file, String debug) {}

        /** The compiler has copied the values of constants to their uses. */
        @Override
        public FieldVisitor visitField(int access, String name, String descriptor, String signature, Object constant) {
            boolean isStatic = (access & Opcodes.ACC_STATIC) != 0;
            if (isStatic && constant != null && !name.equals("serialVersionUID")) {
                return null;
            }
            FieldVisitor field =
                    super.visitField(access, name, descriptor, bound && !isStatic ? signature : null, constant);
            return new FieldVisitor(api, field) {
                @Override
                public AnnotationVisitor visitTypeAnnotation(
                        int type, TypePath path, String annotation, boolean visible) {
                    return null;
                }
            };
        }

        @Override
        public RecordComponentVisitor visitRecordComponent(String name, String descriptor, String signature) {
            return new RecordComponentVisitor(api, super.visitRecordComponent(name, descriptor, signature)) {
                @Override
                public AnnotationVisitor visitTypeAnnotation(
                        int type, TypePath path, String annotation, boolean visible) {
                    return null;
                }
            };
        }

        @Override
        public void visitInnerClass(String name, String outer, String simpleName, int access) {
            // The JVM checks a local class against the entry in its enclosing class, so those stay too.
            if (name.equals(self) || name.startsWith(self + "$")) {
                super.visitInnerClass(name, outer, simpleName, access);
            }
        }

        @Override
        public MethodVisitor visitMethod(
                int access, String name, String descriptor, String signature, String[] exceptions) {
            boolean isAccessor = descriptor.startsWith("()") && (access & PRIVATE_OR_STATIC) == 0;
            boolean reflected = bound && (name.equals("<init>") || isAccessor);
            return new MethodVisitor(
                    api, super.visitMethod(access, name, descriptor, reflected ? signature : null, null)) {
                @Override
                public void visitParameter(String parameter, int flags) {
                    // The names of a record's parameters are those of its components.
                    if (reflected && !isRecord) {
                        super.visitParameter(parameter, flags);
                    }
                }

                @Override
                public void visitLineNumber(int line, Label start) {}

                @Override
                public void visitLocalVariable(
                        String variable, String type, String generic, Label start, Label end, int index) {}

                @Override
                public AnnotationVisitor visitLocalVariableAnnotation(
                        int type,
                        TypePath path,
                        Label[] start,
                        Label[] end,
                        int[] index,
                        String annotation,
                        boolean visible) {
                    return null;
                }

                @Override
                public AnnotationVisitor visitTypeAnnotation(
                        int type, TypePath path, String annotation, boolean visible) {
                    return null;
                }
            };
        }
    }
}
