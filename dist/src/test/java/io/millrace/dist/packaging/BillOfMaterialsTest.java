package io.millrace.dist.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Collections;
import java.util.List;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

class BillOfMaterialsTest {

    @Test
    void namesTheLibrariesThatAreShadedInRatis(@TempDir Path lib, @TempDir Path work) throws Exception {
        var jar = Path.of(ByteString.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        Files.createSymbolicLink(lib.resolve("ratis.jar"), jar);
        var file = Files.writeString(work.resolve("bom.json"), """
                {"components": [{"name": "ratis-thirdparty-misc", "bom-ref": "ratis", "hashes": [{"content": "%s"}]}],
                 "dependencies": [{"ref": "ratis"}]}
                """.formatted(Sha256.of(jar)));
        var materials = new BillOfMaterials(file);
        materials.addShadedLibraries(lib);
        materials.write(file, FileTime.fromMillis(0));

        var document = JsonMapper.shared().readTree(file);
        var names = document.path("components").findValuesAsString("name");
        for (var name : List.of("ratis-thirdparty-misc", "netty-handler", "jctools-core", "grpc-core", "protobuf-java"))
            assertEquals(1, Collections.frequency(names, name), name);
        assertFalse(names.contains("slf4j-api"), "a dependency that is not shaded");
        assertEquals(names.size() - 1, document.at("/dependencies/0/dependsOn").size());
    }
}
