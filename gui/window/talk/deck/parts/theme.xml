<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<a:theme xmlns:a="http://schemas.openxmlformats.org/drawingml/2006/main" name="Glasslog">
  <a:themeElements>
    <a:clrScheme name="Glasslog">
      <a:dk1><a:srgbClr val="16202E"/></a:dk1>
      <a:lt1><a:srgbClr val="FFFFFF"/></a:lt1>
      <a:dk2><a:srgbClr val="566175"/></a:dk2>
      <a:lt2><a:srgbClr val="F3F5FA"/></a:lt2>
      <a:accent1><a:srgbClr val="4338CA"/></a:accent1>
      <a:accent2><a:srgbClr val="FFB85C"/></a:accent2>
      <a:accent3><a:srgbClr val="86C8FF"/></a:accent3>
      <a:accent4><a:srgbClr val="74DDB4"/></a:accent4>
      <a:accent5><a:srgbClr val="F8A9D3"/></a:accent5>
      <a:accent6><a:srgbClr val="C62828"/></a:accent6>
      <a:hlink><a:srgbClr val="4338CA"/></a:hlink>
      <a:folHlink><a:srgbClr val="566175"/></a:folHlink>
    </a:clrScheme>
    <a:fontScheme name="Glasslog">
      <a:majorFont><a:latin typeface="Arial"/><a:ea typeface=""/><a:cs typeface=""/></a:majorFont>
      <a:minorFont><a:latin typeface="Arial"/><a:ea typeface=""/><a:cs typeface=""/></a:minorFont>
    </a:fontScheme>
    <a:fmtScheme name="Glasslog">
      <a:fillStyleLst>
        <a:solidFill><a:schemeClr val="phClr"/></a:solidFill>
        <a:solidFill><a:schemeClr val="phClr"/></a:solidFill>
        <a:solidFill><a:schemeClr val="phClr"/></a:solidFill>
      </a:fillStyleLst>
      <a:lnStyleLst>
        <a:ln w="12700"><a:solidFill><a:schemeClr val="phClr"/></a:solidFill></a:ln>
        <a:ln w="12700"><a:solidFill><a:schemeClr val="phClr"/></a:solidFill></a:ln>
        <a:ln w="12700"><a:solidFill><a:schemeClr val="phClr"/></a:solidFill></a:ln>
      </a:lnStyleLst>
      <a:effectStyleLst>
        <a:effectStyle><a:effectLst/></a:effectStyle>
        <a:effectStyle><a:effectLst/></a:effectStyle>
        <a:effectStyle><a:effectLst/></a:effectStyle>
      </a:effectStyleLst>
      <a:bgFillStyleLst>
        <a:solidFill><a:schemeClr val="phClr"/></a:solidFill>
        <a:solidFill><a:schemeClr val="phClr"/></a:solidFill>
        <a:solidFill><a:schemeClr val="phClr"/></a:solidFill>
      </a:bgFillStyleLst>
    </a:fmtScheme>
  </a:themeElements>
</a:theme>
