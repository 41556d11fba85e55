@echo off
rem Finds Java, and leaves the command for a program in the variable pharos_java. The batch files in bin call this file
rem with the name of a program in the file "programs". Unlike the shell scripts, it does not tune the JVM to the machine.

for %%d in ("%~dp0..\..") do set "pharos_root=%%~fd"
set "pharos_main="
call :find_program %1
if not defined pharos_main call :find_program cli

rem Without this variable, a java.exe in the current directory would run.
set "NoDefaultCurrentDirectoryInExePath=1"
if not defined JAVA_HOME goto check_version
if exist "%JAVA_HOME%\bin\java.exe" goto use_java_home
echo %pharos_tool%: JAVA_HOME contains no Java runtime, but Pharos requires Java 17 or later: correct or unset it 1>&2
exit /b 1
:use_java_home
set "PATH=%JAVA_HOME%\bin;%PATH%"
:check_version
set "pharos_major=0"
for /f "tokens=2 delims=.+- " %%v in ('java.exe --full-version') do set "pharos_major=%%v"
if %pharos_major% geq 17 goto find_jar
echo %pharos_tool%: cannot find Java 17 or later in JAVA_HOME or PATH: install a JDK, or set JAVA_HOME 1>&2
exit /b 1

:find_jar
set "pharos_lib=%pharos_root%\lib"
if exist "%pharos_lib%" goto choose_jar
set "pharos_lib=%pharos_root%\target\distribution\lib"
java.exe -XX:TieredStopAtLevel=1 -XX:+UseSerialGC "%~dp0BuildSourceTree.java" "%pharos_root%" %pharos_tool% %pharos_module% <nul
if errorlevel 1 exit /b 1
:choose_jar
set "pharos_jar="
for /f "delims=" %%j in ('dir /b "%pharos_lib%\pharos-%pharos_module%-*.jar"') do set "pharos_jar=%pharos_lib%\%%j"
if defined pharos_jar goto choose_options
echo %pharos_tool%: cannot find pharos-%pharos_module%-*.jar: unpack the distribution again 1>&2
exit /b 1

:choose_options
set "pharos_java=java.exe"
if %pharos_major% geq 24 set "pharos_option_files=java24 %pharos_option_files%"
for %%f in (jvm %pharos_option_files%) do call :add_options %%f
if "%pharos_module%"=="server" call :add_heap
set pharos_java=%pharos_java% %PHAROS_JAVA_OPTS% -cp "%pharos_jar%" %pharos_main%
exit /b 0

:find_program
set "pharos_programs=%pharos_root%\bin\libexec\programs"
for /f "usebackq eol=# tokens=1-4,*" %%a in ("%pharos_programs%") do if "%%a"=="%~1" call :choose_program %%b %%c "%%e"
exit /b

:choose_program
set "pharos_module=%1"
set "pharos_main=%2"
set "pharos_option_files=%~3"
exit /b

:add_options
set pharos_java=%pharos_java% "@%pharos_root%\bin\libexec\%1.options"
exit /b

rem The smallest default heap, with three times as much for responses and the buffers of connections.
:add_heap
set "pharos_size=384m"
if defined PHAROS_HEAP set "pharos_size=%PHAROS_HEAP%"
set /a "pharos_direct=3*%pharos_size:~0,-1%"
set pharos_java=%pharos_java% -Xmx%pharos_size% -XX:MaxDirectMemorySize=%pharos_direct%%pharos_size:~-1%
exit /b
