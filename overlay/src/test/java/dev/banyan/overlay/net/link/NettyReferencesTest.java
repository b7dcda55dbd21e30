package dev.banyan.overlay.net.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What the compiled classes name of Netty is there. Trivial on the Netty that they are compiled with; the build runs this on Netty 4.1 as
 * well, which an application may bring.
 */
@Tag("older-netty")
@Tag("long")
class NettyReferencesTest {
    private static final String NETTY = "io/netty/";

    /** A field or method as a class file names it. */
    private record Member(String owner, String name, String descriptor) {
        boolean exists() {
            ClassLoader loader = NettyReferencesTest.class.getClassLoader();
            try {
                Class<?> type = Class.forName(owner.replace('/', '.'), false, loader);
                if (!descriptor.startsWith("(")) {
                    return field(type);
                }
                MethodType signature = MethodType.fromMethodDescriptorString(descriptor, loader);
                return name.equals("<init>")
                        ? Arrays.stream(type.getDeclaredConstructors())
                                .anyMatch(c -> List.of(c.getParameterTypes()).equals(signature.parameterList()))
                        : method(type, signature);
            } catch (ClassNotFoundException | TypeNotPresentException e) {
                return false;
            }
        }

        private boolean field(Class<?> type) {
            return Stream.<Class<?>>iterate(type, c -> c != null, Class::getSuperclass)
                    .flatMap(c -> Stream.concat(Arrays.stream(c.getDeclaredFields()), Arrays.stream(c.getFields())))
                    .anyMatch(f -> f.getName().equals(name)
                            && f.getType().descriptorString().equals(descriptor));
        }

        private boolean method(Class<?> type, MethodType signature) {
            return Stream.concat(
                            Stream.<Class<?>>iterate(type, c -> c != null, Class::getSuperclass)
                                    .flatMap(c -> Arrays.stream(c.getDeclaredMethods())),
                            Stream.concat(Arrays.stream(type.getMethods()), Arrays.stream(Object.class.getMethods())))
                    .anyMatch(m -> is(m, signature));
        }

        private boolean is(Method method, MethodType signature) {
            return method.getName().equals(name)
                    && method.getReturnType() == signature.returnType()
                    && List.of(method.getParameterTypes()).equals(signature.parameterList());
        }

        @Override
        public String toString() {
            return owner + "." + name + descriptor;
        }
    }

    /** The constants of a class file that name something, by the format of chapter 4.4 of the JVM's specification. */
    private static final class Constants {
        private final Object[] entries;

        Constants(Path classFile) {
            try (DataInputStream in = new DataInputStream(Files.newInputStream(classFile))) {
                in.skipNBytes(8); // magic, version
                entries = new Object[in.readUnsignedShort()];
                for (int i = 1; i < entries.length; i++) {
                    int tag = in.readUnsignedByte();
                    entries[i] = read(tag, in);
                    if (tag == 5 || tag == 6) { // a long or a double takes two places
                        i++;
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private static Object read(int tag, DataInputStream in) throws IOException {
            return switch (tag) {
                case 1 -> in.readUTF();
                case 5, 6 -> in.readLong();
                case 7 -> new int[] {in.readUnsignedShort()}; // class
                case 8, 16, 19, 20 -> in.readUnsignedShort();
                case 9, 10, 11 ->
                    new int[] {in.readUnsignedShort(), in.readUnsignedShort()}; // member: class, name and type
                case 12 -> new short[] {in.readShort(), in.readShort()}; // name, type
                case 15 -> in.readUnsignedByte() << 16 | in.readUnsignedShort();
                default -> in.readInt(); // 3, 4, 17, 18
            };
        }

        Stream<Member> members() {
            return Arrays.stream(entries)
                    .filter(entry -> entry instanceof int[] member && member.length == 2)
                    .map(entry -> {
                        int[] member = (int[]) entry;
                        short[] nameAndType = (short[]) entries[member[1]];
                        return new Member(owner(member[0]), text(nameAndType[0]), text(nameAndType[1]));
                    });
        }

        private String owner(int index) {
            return (String) entries[((int[]) entries[index])[0]];
        }

        private String text(short index) {
            return (String) entries[Short.toUnsignedInt(index)];
        }
    }

    /** Only standalone nodes serve HTTP, and they bring their own Netty. */
    private static boolean isStandaloneOnly(Path classFile) {
        return classFile.getParent().endsWith("overlay/http")
                || classFile.getParent().endsWith("overlay/mirror");
    }

    @Test
    void allThatIsUsedOfNettyIsThere() throws IOException, URISyntaxException {
        boolean netty42 = new Member("io/netty/channel/IoHandlerFactory", "isChangingThreadSupported", "()Z").exists();
        Path classes = Path.of(LinkLoops.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        List<Path> files;
        try (Stream<Path> walk = Files.walk(classes)) {
            files = walk.filter(file -> file.toString().endsWith(".class"))
                    .filter(file -> netty42
                            || !(file.getFileName().toString().startsWith("PromptLoops") || isStandaloneOnly(file)))
                    .toList();
        }
        List<Member> used = new ArrayList<>();
        TreeSet<String> absent = new TreeSet<>();
        for (Path file : files) {
            new Constants(file)
                    .members()
                    .filter(member -> member.owner().startsWith(NETTY))
                    .peek(used::add)
                    .filter(member -> !member.exists())
                    .forEach(member -> absent.add(file.getFileName() + " uses " + member));
        }

        assertThat(used).hasSizeGreaterThan(100);
        assertThat(absent).isEmpty();
    }
}
