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

/** Selects the Jackson modules for application values. The bundled ones are not services, so that the application's mappers ignore them. */
final class JacksonModules {
    private JacksonModules() {}

    /** Returns the bundled modules that the application lacks, and then its own, which take precedence. */
    static List<Module> find(ClassLoader loader) {
        List<Module> modules = new ArrayList<>(List.of(new Jdk8Module(), new ParameterNamesModule()));
        try {
            Class.forName("com.thoughtworks.paranamer.Paranamer");
            modules.add(ScalaModule.create());
        } catch (NoClassDefFoundError | ClassNotFoundException expected) {
            // The application has excluded the support for Scala types.
        }
        List<Module> own = ObjectMapper.findModules(loader);
        List<String> names = own.stream().map(Module::getModuleName).toList();
        modules.removeIf(module -> names.contains(module.getModuleName()));
        modules.addAll(own);
        return modules;
    }

    private static final class ScalaModule extends DefaultScalaModule {
        /** Unlike a call of the constructor, this lets the enclosing class link without the module. */
        static Module create() {
            return new ScalaModule();
        }

        /** The module rejects any Jackson version but its own, although it uses nothing that is newer than 2.18. */
        @Override
        public Version version() {
            return PackageVersion.VERSION;
        }
    }
}
