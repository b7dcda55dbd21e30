package dev.banyan.overlay;

import com.fasterxml.jackson.core.Version;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.PackageVersion;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.module.paramnames.ParameterNamesModule;
import com.fasterxml.jackson.module.scala.DefaultScalaModule;
import java.util.ArrayList;
import java.util.List;

/**
 * Selects the Jackson modules for application values. The bundled modules are not registered with {@code ServiceLoader}, so that the
 * application's own mappers do not pick them up.
 */
final class JacksonModules {
    private JacksonModules() {}

    /** Returns the bundled modules that the application lacks, followed by the application's modules, which take precedence. */
    static List<Module> find(ClassLoader loader) {
        List<Module> modules = new ArrayList<>(List.of(new Jdk8Module(), new ParameterNamesModule()));
        try {
            Class.forName("com.thoughtworks.paranamer.Paranamer");
            modules.add(ScalaModule.create());
        } catch (NoClassDefFoundError | ClassNotFoundException expected) {
            // The application has excluded the support for Scala types.
        }
        List<Module> applicationModules = ObjectMapper.findModules(loader);
        List<String> names =
                applicationModules.stream().map(Module::getModuleName).toList();
        modules.removeIf(module -> names.contains(module.getModuleName()));
        modules.addAll(applicationModules);
        return modules;
    }

    private static final class ScalaModule extends DefaultScalaModule {
        /** Declared as {@link Module}, so that the JVM can link the enclosing class without the Scala module. */
        static Module create() {
            return new ScalaModule();
        }

        /** Claims Jackson's own version to pass the module's version check; the module needs only Jackson 2.18. */
        @Override
        public Version version() {
            return PackageVersion.VERSION;
        }
    }
}
